import { connect, createServer } from 'node:net'
import { describe, expect, it } from 'vitest'
import { at, callers, type HostEnv, InputError, run, scenario, seconds, type ScenarioOptions } from 'seedbed'
import { client, programs, type ProgramFile } from 'seedbed/node'
import { traceLines } from 'seedbed/report'
import {
  defineServer,
  type MessageFormat,
  option,
  type Peer,
  ServerProcess,
  serverProgram,
  type Uplink,
} from 'seedbed/server'

/** Answers all data in capitals. */
class Shouter extends ServerProcess {
  constructor(env: HostEnv) {
    super(env, 'shouter')
  }

  protected begin() {
    this.listen(7, (peer) => ({ received: (data) => peer.write(data.toUpperCase()), closed() {} }))
  }
}

/** Passes the data of each connection to the node `server`. */
class Proxy extends ServerProcess {
  constructor(env: HostEnv) {
    super(env, 'proxy')
  }

  protected begin() {
    this.listen(7, (peer) => {
      let uplink: Uplink | undefined
      return {
        received: (data) => {
          const handler = { connected: () => uplink!.write(data), received: peer.write, closed: peer.close }
          uplink = this.connectTo('server', 7, handler)
        },
        closed: () => uplink?.close(),
      }
    })
  }
}

const shouter = (messages?: MessageFormat) =>
  defineServer({
    name: 'shouter',
    options: {},
    create: (env) => new Shouter(env),
    ...(messages && { messages }),
  })()
const proxy = defineServer({ name: 'proxy', options: {}, create: (env) => new Proxy(env) })

const words: MessageFormat = {
  read: (bytes, fromClient) =>
    [...bytes.matchAll(/\w+ /g)].map(({ 0: word, index }) => ({
      text: `${fromClient ? 'says' : 'shouts'} <${word.trim()}>`,
      from: index,
      to: index + word.length,
    })),
}

/** Sends two words to a node, and returns the result with its event list. */
async function ask(
  host: string,
  servers: Record<string, ProgramFile>,
  faults: ScenarioOptions['faults'] = [],
) {
  const say = client(
    () =>
      new Promise((resolve, reject) => {
        const socket = connect(7, host).on('error', reject)
        let answer = ''
        socket.on('data', (data) => (answer += String(data))).on('close', () => resolve('closed'))
        setTimeout(() => resolve(answer), 500)
        socket.write('hello world ')
      }),
  )
  const clients = callers(say, { count: 1, requests: 1, request: () => 0 })
  const asked = scenario({
    name: 'asked',
    servers: programs(servers),
    clients,
    faults,
    duration: seconds(3),
    checks: [],
  })
  const result = await run(asked, { seed: 1, trace: true })
  return { ...result, answer: result.history[0]?.output, events: traceLines(result.trace).join('\n') }
}

describe('the messages of a server', () => {
  it('appear in the event list as its format describes them, and do not change the run', async () => {
    const [plain, described] = [
      await ask('server', { server: shouter() }),
      await ask('server', { server: shouter(words) }),
    ]
    expect(plain.events).toContain('HELLO WORLD')
    expect(described.events).toContain('says <hello>; says <world>')
    expect(described.events).toContain('shouts <HELLO>; shouts <WORLD>')
    expect(described.digest).toBe(plain.digest)
  })

  it('are described at a proxy only if the format recognises them', async () => {
    const describedAt = async (format: MessageFormat) => {
      const { events, answer } = await ask('proxy', { proxy: proxy(), server: shouter(format) })
      expect(answer).toBe('HELLO WORLD ')
      return ['server', 'proxy'].filter((node) => new RegExp(`ms  ${node} +← .*says <hello>`).test(events))
    }
    expect(await describedAt(words)).toEqual(['server'])
    expect(await describedAt({ ...words, recognises: (opening) => opening.startsWith('hello') })).toEqual([
      'server',
      'proxy',
    ])
  })

  it('are shown as they are, with the error, if the format throws', async () => {
    const broken = {
      read() {
        throw new Error('no length')
      },
    }
    expect((await ask('server', { server: shouter(broken) })).events).toMatch(
      /\(not decoded: no length at define-server.test.ts:\d+\) hello/,
    )
  })

  it('are not lost if the format returns other fields', async () => {
    const misnamed = { read: () => [{ text: 'a', start: 0, end: 1 }] } as unknown as MessageFormat
    const { events } = await ask('server', { server: shouter(misnamed) })
    expect(events).toContain('read returned {"text":"a","start":0,"end":1}; expected { text, from, to }')
  })
})

/** Returns a server whose `begin` is this function. */
function beginning(begin: (server: any) => unknown) {
  class Custom extends ServerProcess {
    protected begin() {
      begin(this)
    }
  }
  return defineServer({ name: 'custom', options: {}, create: (env) => new Custom(env, 'custom') })()
}

it('a server gets the time of its node from Date, and numbers of the seed from Math.random', async () => {
  const seen: number[][] = []
  const server = beginning(() => seen.push([Date.now(), new Date().getTime(), Math.random()]))
  for (const _ of [1, 2])
    expect((await ask('server', { server })).violations.map(({ check }) => check)).not.toContain(
      'determinism',
    )
  expect(seen[0].slice(0, 2)).toEqual([Date.UTC(2030, 0, 1), Date.UTC(2030, 0, 1)])
  expect(seen.at(-1)).toEqual(seen[0])
})

it.each([
  ['performance.now()', () => performance.now()],
  ['setTimeout()', () => setTimeout(() => {}, 10)],
])('a server that calls %s violates determinism', async (call, begin) => {
  const [{ check, message }] = (await ask('server', { server: beginning(begin) })).violations
  expect(check).toBe('determinism')
  expect(message).toContain(`server called ${call} (define-server.test.ts:`)
  expect(message).toContain('use now(), random() or after() of the server')
})

it('a server that has stopped listening refuses connections', async () => {
  const server = beginning((own) => own.listen(7, () => ({ received() {}, closed() {} })).close())
  const { history } = await ask('server', { server })
  expect(JSON.stringify(history[0])).toContain('ECONNREFUSED')
})

it('a server sees how many bytes wait for a client', async () => {
  const unsent: number[] = []
  const server = beginning((own) =>
    own.listen(7, (peer: Peer) => {
      peer.write('x'.repeat(100_000))
      unsent.push(peer.unsent)
      own.after(400, () => unsent.push(peer.unsent))
      return { received() {}, closed() {} }
    }),
  )
  await ask('server', { server })
  expect(unsent.slice(0, 2)).toEqual([100_000, 0])
})

it.each([
  ['timeout', 5000],
  ['timeout', () => Promise.resolve()],
  ['ports', [7]],
])('names the field %s, which hides a member of the simulation', async (name, value) => {
  const create = (env: HostEnv) => Object.defineProperty(new Shouter(env), name, { value })
  const { violations } = await ask('server', {
    server: defineServer({ name: 'timed', options: {}, create })(),
  })
  expect(violations[0].message).toContain(`Shouter.${name}: the simulation uses this member of ServerProcess`)
})

it('names a method that belongs to the simulation, and a server that was not called', async () => {
  class Clashing extends Shouter {
    override timeout() {
      return Promise.resolve()
    }
  }
  const clashing = defineServer({ name: 'clashing', options: {}, create: (env) => new Clashing(env) })
  const { violations } = await ask('server', { server: clashing() })
  expect(violations[0].message).toContain(
    'Clashing.timeout: the simulation uses this member of ServerProcess',
  )
  expect(() => programs({ proxy: proxy as never })).toThrow(
    'programs.proxy: found the function proxy; expected its result: proxy()',
  )
})

it('closes an uplink that the other server refuses', async () => {
  const other = defineServer({
    name: 'other',
    options: {},
    create: (env) => serverProgram(env, { main: () => void createServer().listen(8) }),
  })
  expect((await ask('proxy', { proxy: proxy(), server: other() })).answer).toBe('closed')
})

describe('a server that is a program', () => {
  const greeter = defineServer({
    name: 'greeter',
    options: {},
    create: (env) =>
      serverProgram(env, {
        main({ node }) {
          const state = { greeting: `hello from ${node}` }
          createServer((socket) => socket.write(state.greeting)).listen(7)
          return state
        },
        operate(state, command, given) {
          if (command !== 'greet') throw new InputError('faults', `${command} is not a command: use greet`)
          state!.greeting = given as string
        },
      }),
  })

  it('uses the modules of Node, and carries out commands', async () => {
    expect((await ask('server', { server: greeter() })).answer).toBe('hello from server')
    expect(
      (await ask('server', { server: greeter() }, [at(0).operate('server', 'greet', 'hi')])).answer,
    ).toBe('hi')
  })

  it('names a wrong command', async () => {
    const {
      violations: [violation],
    } = await ask('server', { server: greeter() }, [at(0).operate('server', 'sing')])
    expect(violation.message).toContain('sing is not a command: use greet')
  })
})

describe('options', () => {
  const seen: unknown[] = []
  const store = defineServer({
    name: 'store',
    options: {
      port: option.port(7),
      size: option.integer(2, { min: 1, max: 9 }),
      delay: option.duration(0),
      durable: option.flag(false),
      data: { ...option.other('', 'a path', (path) => typeof path === 'string'), isRequired: true },
    },
    prepare: (options, locate) => ({ ...options, data: locate('data', options.data) }),
    join(settings, node, ports) {
      seen.push({ node, ports, ...settings })
      return settings
    },
    create: (env) => new Shouter(env),
  })
  const data = './define-server.test.ts'

  it('get their defaults, files are relative to the caller, and members learn only the ports of their kind', () => {
    programs({ a: store({ data, size: undefined }), b: store({ data, port: 8 }), other: shouter() })
    const defaults = { port: 7, size: 2, delay: 0, durable: false }
    expect(seen[0]).toEqual({ node: 'a', ports: { a: 7, b: 8 }, ...defaults, data: import.meta.filename })
  })

  it.each([
    [{}, 'store.data: it is missing; expected a path'],
    [{ data: './none' }, 'store.data: there is no file'],
    [{ data, port: '7' }, 'store.port: "7" is not a port: use an integer from 1 to 65535'],
    [{ data, size: 10 }, 'store.size: 10 is not an integer from 1 to 9'],
    [{ data, delay: NaN }, 'store.delay: NaN is not a number of ms from 0'],
    [{ data, durable: null }, 'store.durable: null is not true or false'],
    [{ data, prot: 7 }, '"prot" is not an option of store; did you mean "port"?'],
    [null, 'store: options must be an object, but got null'],
  ])('are refused: %j', (options, message) => {
    expect(() => store(options as object)).toThrow(InputError)
    expect(() => store(options as object)).toThrow(message)
  })
})

it.each([
  [{ name: undefined }, 'defineServer.name: found nothing; expected a name'],
  [{ word: 'my server' }, 'defineServer.word: found "my server"; expected a host name'],
  [
    { options: { port: 4222 } },
    'defineServer.options.port: found 4222; expected an option such as option.port(4222)',
  ],
  [{ create: undefined }, 'defineServer.create: found nothing; expected a function'],
  [{ env: { URL: 'x' } }, 'defineServer.env: found {"URL":"x"}; expected a function'],
  [{ messages: () => [] }, 'expected an object with a function read'],
  [{ join: () => ({}) }, 'defineServer.options.port: found nothing'],
  [{ message: words }, 'did you mean "messages"?'],
])('refuses a wrong definition: %j', (change, message) => {
  const definition = { name: 'a', options: {}, create: (env: HostEnv) => new Shouter(env), ...change }
  expect(() => defineServer(definition as never)).toThrow(message)
})
