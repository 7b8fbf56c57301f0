import { join } from 'node:path'
import { run, scenario } from 'seedbed'
import { describe, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import type { Operation } from '../../../src/checks/history/index.js'
import type { Asked } from '../../../src/hosting/maelstrom/client.js'
import { checkLogs } from '../../../src/hosting/maelstrom/kafka.js'
import { parseReference, parseRunnable, writeReference } from '../../../src/tools/files/reference.js'
import { stableLatencies } from '../../../src/services/cli/maelstrom/full-run.js'
import { reportsProgress } from '../../../src/hosting/maelstrom/long-runs.js'
import { commandFor } from '../../../src/services/cli/maelstrom/command-line.js'
import { DEFAULTS, type Given } from '../../../src/hosting/maelstrom/parameters.js'
import { maelstromScenario } from '../../../src/hosting/maelstrom/scenario.js'
import { runnable, settingsOf } from '../../../src/hosting/maelstrom/settings.js'

const program = (name: string): string => join(root, `test/hosting/node/programs/maelstrom-${name}.cjs`)

/** Returns a history of one client, with an operation every 10 ms. */
const historyOf = (...all: (readonly [Asked, unknown])[]): Operation<Asked>[] =>
  all.map(([input, output], id) => ({
    id,
    process: 'c1',
    input,
    output,
    outcome: 'ok',
    invoked: 10 * id,
    completed: 10 * id + 1,
  }))

describe("Maelstrom's options", () => {
  it('count clients for each node, and limit the requests of a run', () => {
    const settings = settingsOf({
      ...DEFAULTS,
      'node-count': 2,
      concurrency: '2n',
      rate: 1000,
      'time-limit': 20,
    })
    expect(settings).toMatchObject({
      nodes: ['n0', 'n1'],
      clients: 4,
      duration: 20_000,
      requests: 200,
      busy: 0.01,
    })
  })

  it.each<[Partial<Given>, string]>([
    [{ workload: 'brodcast' }, 'did you mean "broadcast"'],
    [{ nemesis: 'partition,kill' }, '--nemesis: "kill" is not a fault'],
    [{ concurrency: 'n2' }, '--concurrency must be a number of clients'],
    [{ availability: '2' }, '--availability: "2" is neither "total" nor a number from 0 to 1'],
    [{ 'consistency-models': 'cursor-stability' }, 'is not a model that seedbed checks'],
    [{ 'node-count': 0 }, '--node-count must be an integer from 1 to 100, but got 0'],
    [{ nodes: 'a,lin-kv' }, '--nodes: expected at most 100 names, and not that of a service'],
    [{ rate: 100_000 }, 'a run has 6000000 requests; at most 200000'],
  ])('refuse %j', (given, message) => {
    expect(() => settingsOf({ ...DEFAULTS, ...given })).toThrow(message)
  })

  it('refuse programs that cannot run', () => {
    expect(() => runnable(process.execPath)).toThrow(
      "native binary, which cannot run in a simulation. For a Go program, give the package's folder",
    )
    expect(() => runnable(join(root, 'LICENSE'))).toThrow('is not a supported program')
    expect(() => runnable(join(root, 'docs'))).toThrow('has no Go files and no main file')
  })

  it('are printed as a command', () => {
    expect(commandFor('./a', { workload: 'kafka', rate: 10, args: '["-bug"]' }, { seed: 3 })).toBe(
      'npx seedbed maelstrom ./a -w kafka --node-count 5 --rate 10 --seed 3 -- -bug',
    )
  })

  it('name the program in a failure file, relative to its folder', () => {
    const reference = { program: join(root, 'a#b/log') }
    expect(writeReference(reference, join(root, 'out'))).toBe('maelstrom:../a#b/log')
    expect(parseReference('maelstrom:../a#b/log', join(root, 'out'))).toEqual(reference)
    expect(() => parseRunnable('maelstrom:./log')).toThrow('npx seedbed maelstrom ./log -w WORKLOAD')
  })
})

describe('the scenario for Maelstrom', () => {
  const parameters = {
    workload: 'broadcast',
    'node-count': 2,
    rate: 1,
    'time-limit': 40,
    nemesis: 'partition',
  }

  it('lets a program call a service before it answers init', async () => {
    const small = { workload: 'txn-rw-register', 'node-count': 1, 'time-limit': 1, availability: 'total' }
    const { violations, history } = await run(maelstromScenario(program('local')), {
      seed: 0,
      parameters: small,
    })
    expect([violations, history.length]).toEqual([[], 6])
  })

  it('ends a run in which two nodes return a message to each other for ever', async () => {
    const bouncing = { ...parameters, nemesis: '', args: '["bounces"]' }
    const { violations } = await run(maelstromScenario(program('local')), { seed: 0, parameters: bouncing })
    expect(violations[0].message).toContain(
      'n0 and n1 have returned the same message "gossip" to each other 100 times',
    )
  })

  it('is undecided if all requests of one type fail, and shows the error', async () => {
    const refusing = {
      workload: 'g-counter',
      'node-count': 1,
      'time-limit': 1,
      rate: 80,
      args: '["no additions"]',
    }
    const { verdict, undecided } = await run(maelstromScenario(program('wrong')), {
      seed: 0,
      parameters: refusing,
    })
    expect(verdict).toBe('undecided')
    expect(undecided.join()).toMatch(/none of \d+ requests "add" succeeded; the last ended with .*no disk/)
  })

  it('reports the progress of a run with many messages, and their most frequent type', async () => {
    const lines: string[] = []
    const parts = maelstromScenario(program('broadcast')).options({ ...parameters, nemesis: '' })
    const checks = [reportsProgress(40_000, (line) => lines.push(line), 40)]
    await run(scenario({ ...parts, name: 'progress', checks, sometimes: [] }), { seed: 0 })
    expect(lines.slice(0, 3)).toEqual([
      expect.stringMatching(/^a run is at \d+ s of at most about 55 s .* \d+ requests and 40 messages$/),
      expect.stringMatching(/^\d+ of these messages have the type "\w+"\. For a quicker verdict/),
      expect.stringContaining('and 80 messages'),
    ])
  })

  it('ignores a final read that comes before the nodes could agree', async () => {
    const plan = {
      faults: [
        { at: 1, until: 39_000, fault: 'partition', shape: 'custom', groups: [['n0'], ['n1']] } as const,
      ],
      operations: [
        { id: 0, client: 'c1', at: 10, input: { f: 'add', value: 1 } },
        { id: 1, client: 'c2', at: 20, input: { f: 'final-read' } },
      ],
    }
    const { verdict, history } = await run(maelstromScenario(program('broadcast')), {
      seed: 0,
      parameters,
      plan,
    })
    expect(history[1].output).toEqual([])
    expect(verdict).toBe('pass')
  })
})

describe('the check of logs', () => {
  const send = (offset: number) => [{ f: 'send', key: 'a', value: 100 + offset }, offset] as const
  const poll = (from: number, offsets: number[], f = 'poll') =>
    [
      { f, keys: ['a'] },
      [{ key: 'a', from, entries: offsets.map((offset) => [offset, 100 + offset]) }],
    ] as const
  const committed = (offset: number) => [{ f: 'assign', keys: ['a'] }, { a: offset }] as const
  const kinds = (...all: (readonly [Asked, unknown])[]): string[] =>
    checkLogs(historyOf(send(5), send(7), ...all)).problems.map(({ kind }) => kind)

  it('accepts gaps, late messages, and a committed offset before the first message', () => {
    expect(kinds(committed(5), poll(0, []), poll(0, [5]), committed(6), poll(6, [7], 'final-read'))).toEqual(
      [],
    )
  })

  it('finds messages that a consumer misses', () => {
    expect(kinds(poll(0, [7]))).toEqual(['skipped'])
    expect(kinds(committed(7), poll(0, [5, 7]))).toEqual(['committed-unread'])
    expect(kinds(poll(0, [5], 'final-read'))).toEqual(['unseen'])
  })
})

it('the stable latency of a value ends with the last read that lacks it', () => {
  const read = (...values: number[]) => [{ f: 'read' }, values] as const
  const add = (value: number) => [{ f: 'add', value }, true] as const
  expect(stableLatencies(historyOf(add(1), read(1), read(), add(2), read(1, 2)))).toEqual([19, 0])
})
