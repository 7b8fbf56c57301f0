import { describe, expect, it } from 'vitest'
import { at, callers, run, scenario, type Check, type Fault, type ScenarioOptions } from 'seedbed'
import { client, programs } from 'seedbed/node'

type Way = 'new' | 'open' | 'address' | 'tls'
interface Said {
  readonly way: Way
  readonly at: number
  readonly answer: string
}

/** Returns the different answers of the server to requests of each kind, in order. A date stands for a greeting. */
async function answers(faults: ScenarioOptions['faults'], env = {}): Promise<Record<Way, string[]>> {
  let said: readonly Said[] = []
  const reads: Check = {
    name: 'reads',
    monitor: (run) => ({
      end() {
        said = (run.nodes.find(({ id }) => id === 'client')!.process as unknown as { exports: Said[] })
          .exports
        return { verdict: 'pass' }
      },
    }),
  }
  const of = scenario({
    name: 'greetings',
    servers: programs(
      { server: '../node/programs/faults-server.cjs', client: '../node/programs/faults-client.cjs' },
      { env },
    ),
    faults,
    duration: 1000,
    checks: [reads],
  })
  const { violations, undecided } = await run(of, { seed: 1, outsideModel: true })
  expect([...violations, ...undecided]).toEqual([])
  const births = new Map<string, string>()
  const all: Record<Way, string[]> = { new: [], open: [], address: [], tls: [] }
  for (const { way, answer } of said) {
    const birth = /^200 (\d+)$/.exec(answer)?.[1]
    if (birth !== undefined && !births.has(birth)) births.set(birth, `greeting of process ${births.size + 1}`)
    const text = birth === undefined ? answer : births.get(birth)!
    if (all[way].at(-1) !== text) all[way].push(text)
  }
  return all
}

const [first, second] = ['greeting of process 1', 'greeting of process 2']

describe('faults of machines', () => {
  it('exit: the machine refuses connections until the process is restarted', async () => {
    const all = await answers(at(490).fault('exit', { node: 'server', restartAfter: 200 }))
    expect(all.new).toEqual([first, 'ECONNREFUSED', second])
    expect(all.address).toEqual([first, 'ECONNREFUSED', second])
  })

  it('stop: a process that handles SIGTERM answers open requests first', async () => {
    const stop = at(440).fault('stop', { node: 'server', grace: 200, restartAfter: 0 })
    expect((await answers(stop)).new).toEqual([first, 'ECONNRESET', 'ECONNREFUSED', second])
    expect((await answers(stop, { GRACEFUL: '1' })).new).toEqual([first, 'ECONNREFUSED', second])
  })

  it('reset-connections: open requests fail, and new connections work', async () => {
    const all = await answers(at(420).fault('reset-connections', { node: 'server' }))
    expect(all.new).toEqual([first, 'ECONNRESET', first])
    expect(all.open).toEqual([first, 'ECONNRESET', first])
  })

  it('refuse-connections: open connections continue', async () => {
    const all = await answers(at(450).fault('refuse-connections', { node: 'server' }).until(750))
    expect(all.new).toEqual([first, 'ECONNREFUSED', first])
    expect(all.open).toEqual([first])
  })

  it('dns-failure: host names are not found, but addresses work', async () => {
    const all = await answers(at(450).fault('dns-failure', { node: 'client' }).until(750))
    expect(all.new).toEqual([first, 'EAI_AGAIN', first])
    expect(all.address).toEqual([first])
  })

  it('new-address: programs that keep the old address do not find the server', async () => {
    const all = await answers(at(490).fault('new-address', { node: 'server', restartAfter: 0 }))
    expect(all.new).toEqual([first, second])
    expect(all.address).not.toContain(second)
  })

  it('bad-certificate: clients that check it give up', async () => {
    const fault = at(450).fault('bad-certificate', { node: 'server', problem: 'expired' }).until(750)
    const all = await answers(fault)
    expect(all.tls).toEqual([first, 'CERT_HAS_EXPIRED', first])
    expect(all.new).toEqual([first])
    expect((await answers(fault, { NODE_TLS_REJECT_UNAUTHORIZED: '0' })).tls).toEqual([first])
  })
})

it('disk-slow: asynchronous functions of fs take longer', async () => {
  const reads = client(async () => {
    const { mkdir } = await import('node:fs/promises')
    const began = Date.now()
    await mkdir('/data', { recursive: true })
    return Date.now() - began
  })
  const of = scenario({
    name: 'reads',
    servers: programs({ version: '../node/programs/version.cjs' }),
    clients: callers(reads, { count: 1, requests: 10, request: () => null }),
    faults: at(500).fault('disk-slow', { node: 'c1', by: 200 }),
    duration: 1000,
    checks: [],
  })
  const { history } = await run(of, { seed: 1 })
  // The last call ends with the faults.
  expect([...new Set(history.map(({ output }) => output as number))]).toEqual([0, 200, 169])
})

it('disk-slow: a connection works if the fault ends while its program waits for the disk', async () => {
  const flushes = client(
    async () => {
      const { writeFileSync } = await import('node:fs')
      const { connect } = await import('node:net')
      const { text } = await import('node:stream/consumers')
      for (let i = 0; i < 20; i++) writeFileSync('/tmp/state', String(i), { flush: true })
      const answer = await text(connect(3000, '10.0.0.1').end('GET / HTTP/1.0\r\n\r\n'))
      return Number(answer.split(' ')[1])
    },
    { timeout: 10_000 },
  )
  const of = scenario({
    name: 'flushes',
    servers: programs({ version: '../node/programs/version.cjs' }),
    clients: callers(flushes, { count: 1, request: () => null }),
    duration: 10_000,
    checks: [],
  })
  const faults = [at(0).fault('disk-slow', { node: 'c1', by: 200 }).until(500)]
  const operations = [{ id: 1, client: 'c1', at: 100, input: null }]
  const { violations, history } = await run(of, { seed: 1, plan: { faults, operations } })
  expect([violations, history[0].output]).toEqual([[], 200])
})

/** Returns the result of a function that runs in a client at 100 ms and at 300 ms. */
async function outputsOf(act: () => Promise<unknown>, faults: readonly Fault[] = []) {
  const of = scenario({
    name: 'twice',
    servers: programs({ version: '../node/programs/version.cjs' }),
    clients: callers(client(act), { count: 1, request: () => null }),
    duration: 1000,
    checks: [],
  })
  const operations = [100, 300].map((time, id) => ({ id, client: 'c1', at: time, input: null }))
  const { history } = await run(of, { seed: 1, plan: { faults, operations } })
  return history.slice(0, 2).map(({ output }) => output)
}

it('disk-full: files can be removed and renamed, but not created', async () => {
  const tidies = async () => {
    const fs = await import('node:fs')
    if (!fs.existsSync('/tmp/a')) for (const name of 'ab') fs.writeFileSync(`/tmp/${name}`, name)
    else {
      fs.rmSync('/tmp/a')
      fs.renameSync('/tmp/b', '/tmp/c')
    }
    const problem = await fs.promises.mkdir(`/tmp/${Date.now() % 1000}`).catch(({ code }) => code)
    return [fs.readdirSync('/tmp').join(), problem ?? 'ok']
  }
  expect(await outputsOf(tidies, [at(200).fault('disk-full', { node: 'c1' }).until(900)])).toEqual([
    ['100,a,b', 'ok'],
    ['100,c', 'ENOSPC'],
  ])
})

it('gives each listener at port 0 another port, also after a close', async () => {
  const findsPort = async () => {
    const server = (await import('node:net')).createServer()
    await new Promise<void>((resolve) => server.listen(0, resolve))
    const { port } = server.address() as { port: number }
    await new Promise((resolve) => server.close(resolve))
    return port
  }
  expect(await outputsOf(findsPort)).toEqual([60_768, 60_769])
})
