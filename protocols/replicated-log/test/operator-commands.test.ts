import { type Check, kvWorkload, linearizable, type ProcessFactory, run, scenario, story } from 'seedbed'
import * as check from 'seedbed/check'
import { historyLines, type Operation, readHistory } from 'seedbed/history'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, raft, raftOperator } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import { describe, expect, it } from 'vitest'

const CHANGE = { f: 'changeMembership', remove: ['n3'] }
const forgetful = () => ({ apply: () => null, snapshot: () => null, restore() {} })
type Machine = typeof forgetful | typeof kv
const systems = {
  Raft: (stateMachine: Machine) => [raft({ stateMachine, membership: 'joint' }), raftOperator()],
  'Multi-Paxos': (stateMachine: Machine) => [multiPaxos({ stateMachine }), logClient()],
}

function play([server, client]: ProcessFactory[], ...checks: Check[]) {
  const parts = scenario({
    name: 'shrinks',
    servers: { count: 3, process: server },
    clients: { count: 2, process: client, workload: kvWorkload() },
    duration: 1000,
    checks,
  })
  const steps = story(parts, async (sim) => {
    await sim.ask('c2', { f: 'put', key: 'x', value: 1 })
    await sim.ask('c1', CHANGE)
    await sim.ask('c2', { f: 'get', key: 'x' })
  })
  return run(steps, { seed: 1 })
}

/** A store whose model answers the commands of operators with `onCommand`. */
const ownModel = (onCommand: (state: unknown, output: unknown) => unknown): check.Model => ({
  name: 'own',
  init: () => null,
  step(state, { f, value }, output) {
    if (f === 'put') return value
    if (f === 'get') return output === undefined || output === state ? state : undefined
    return onCommand(state, output)
  },
})

describe.each(Object.entries(systems))('%s', (_, system) => {
  it('passes the checks of data with a membership change, and fails them if the store forgets', async () => {
    for (const one of [linearizable(check.kv()), check.noStaleRead()]) {
      expect((await play(system(kv), one)).violations).toEqual([])
      const { violations } = await play(system(forgetful), one)
      expect(violations[0]).toMatchObject({ check: one.name, message: expect.not.stringContaining(CHANGE.f) })
    }
  })

  it('judges a copy of a command with another input, also in an exported file', async () => {
    const { history } = await play(system(kv))
    const staleRead = { input: { f: 'get', key: 'x' }, outcome: 'ok', output: 7 } as const
    const mapped = history.map((one) => (one.input.f === CHANGE.f ? { ...one, ...staleRead } : one))
    const text = [...historyLines(history, 'json')].join('\n')
    const edited = readHistory(text.replaceAll(`"f":"${CHANGE.f}"`, '"f":"get","key":"x"'))
    expect(check.checkLinearizability(mapped, check.kv()).verdict).toBe('violation')
    const enqueued = mapped.map((one) => ({ ...one, input: { f: 'enqueue', value: one.id } })).slice(0, 3)
    const end = { id: 99, process: 'c9', invoked: 1e6, completed: 1e6, outcome: 'ok' } as const
    const drain = { ...end, input: { f: 'drain' }, output: [0, 2] }
    expect(check.checkTotalQueue([...enqueued, drain]).problems).toMatchObject([{ kind: 'lost' }])
    expect(edited.filter((one) => 'operatorCommand' in one)).toEqual([])
  })

  it.each(['json', 'edn'] as const)('has the same verdicts after an export as %s', async (format) => {
    for (const [machine, verdict] of [
      [kv, 'ok'],
      [forgetful, 'violation'],
    ] as const) {
      const { history } = await play(system(machine))
      const read = readHistory([...historyLines(history, format)].join('\n'))
      expect(read.map(({ input }) => input.f)).toContain(CHANGE.f)
      expect(check.checkLinearizability(read, check.kv()).verdict).toBe(verdict)
    }
  })
})

describe('a model of the user', () => {
  const judge = async (onCommand: Parameters<typeof ownModel>[0]) =>
    (await play(systems.Raft(kv), linearizable(ownModel(onCommand)))).violations[0]?.message

  it('still judges the commands that it handles', async () => {
    expect(await judge((state, output) => (output === false ? undefined : state))).toBeUndefined()
    expect(await judge((state, output) => (output === true ? undefined : state))).toContain(
      'not linearizable',
    )
    expect(await judge(() => undefined)).toContain('not linearizable')
  })

  it('fails if it throws on purpose for a command that it knows', async () => {
    const model = ownModel((state) => state)
    const step: typeof model.step = (state, input, output) => {
      if (input.f === CHANGE.f) throw new Error('too few voters')
      return model.step(state, input, output)
    }
    const { violations } = await play(systems.Raft(kv), linearizable({ ...model, step }))
    expect(violations[0].message).toContain('too few voters')
  })

  it('is spared a command if its error shows only the beginning of the input', async () => {
    const model = ownModel((state) => state)
    const step: typeof model.step = (state, input, output) => {
      if (input.key === undefined) throw new Error(`unknown: ${JSON.stringify(input).slice(0, 30)}`)
      return model.step(state, input, output)
    }
    expect((await play(systems.Raft(kv), linearizable({ ...model, step }))).violations).toEqual([])
  })

  it('is spared the commands for which it throws, unless that is a bug', async () => {
    const throwing = (error: Error) => () => {
      throw error
    }
    expect(await judge(throwing(new Error('unknown operation')))).toBeUndefined()
    expect(await judge(throwing(new TypeError('members is undefined')))).toContain('members is undefined')
  })
})

it('an operation of the same name is data if no ready part declares it', async () => {
  const { violations } = await play(
    [raft({ stateMachine: forgetful }), logClient()],
    linearizable(check.kv()),
  )
  expect(violations[0].message).toMatch(/cannot be judged.*changeMembership/)
})

type Judge = (history: readonly Operation[]) => { readonly verdict: string }
const withKv =
  (judge: (history: readonly Operation[], model: check.Model) => ReturnType<Judge>): Judge =>
  (history) =>
    judge(history, check.kv())
const READ = [{ f: 'get', key: 'x' }, null]
const EMPTY_TRANSACTION_READ = [{ f: 'txn', value: [['r', 'x', null]] }, [['r', 'x', null]]]

it.each<[string, Judge, unknown[]]>([
  ['sequential consistency', withKv(check.checkSequentialConsistency), READ],
  ['causal consistency', withKv(check.checkCausalConsistency), READ],
  ['session guarantees', withKv(check.checkSessionGuarantees), READ],
  ['convergence', withKv(check.checkConvergence), READ],
  ['counter bounds', check.checkCounterBounds, [{ f: 'read' }, 0]],
  ['set', check.checkSetFull, [{ f: 'read' }, []]],
  ['queue', check.checkTotalQueue, [{ f: 'drain' }, []]],
  ['unique ids', check.checkUniqueIds, [{ f: 'generate' }, 1]],
  ['list append', check.checkListAppend, EMPTY_TRANSACTION_READ],
  ['read-write registers', check.checkRwRegister, EMPTY_TRANSACTION_READ],
])('the commands of operators do not change the verdict of %s', (_, judge, [input, output]) => {
  const at = (id: number) =>
    ({ id, process: 'c1', outcome: 'ok', invoked: 2 * id, completed: 2 * id + 1 }) as const
  const commands = [1, 2].map((id) => ({ ...at(id), input: CHANGE, output: true, operatorCommand: CHANGE.f }))
  const data = { ...at(0), input, output }
  expect(judge([data, ...commands]).verdict).toBe(judge([data]).verdict)
})
