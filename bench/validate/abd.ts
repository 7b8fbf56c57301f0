import type { Env, NodeId } from 'seedbed'
import { register } from 'seedbed/check'
import { buildModel, explore, linearizableWorld, worldModel } from 'seedbed/explore'
import { exponential } from 'seedbed/network'
import { type AbdMessage, type AbdOptions, AbdRegister, abdRegister } from 'seedbed/protocols/abd-register'
import {
  RegisterClient,
  registerClient,
  type RegisterMessage,
  type RegisterRequest,
} from 'seedbed/protocols/register'
import { commitTimes, steadyState } from './command-trial.js'
import { explorables } from 'seedbed/scenarios'
import { meanOf, type Row, type Section, table } from './section.js'

/** Measures the register with majorities: its number of states and the duration of an operation. */
export async function abdSection(): Promise<Section> {
  return {
    title: 'A register through majorities (ABD)',
    body: [statesText, statesTable(), delaysText, table(await delayRows(), '', 3, 'expected')].join('\n\n'),
  }
}

/** The mean time of a message, ms. It is long, so that rounding to whole microseconds has no effect. */
const HOP = 10

const COMMANDS = 2_000

/** The last server carries out all operations and is not a replica. */
class Coordinated extends AbdRegister {
  protected override get replicas(): readonly NodeId[] {
    return this.env.nodes('server').slice(0, -1)
  }
}

class ClientOfLast<M = RegisterMessage> extends RegisterClient<M> {
  protected override ask(_server: NodeId, request: RegisterRequest): void {
    super.ask(this.env.nodes('server').at(-1)!, request)
  }
}

/** Returns the duration of each operation at the server, in units of the mean message time. */
async function delaysOf(
  f: 'read' | 'write',
  replicas: number,
  options: AbdOptions,
  seed: number,
): Promise<number[]> {
  const { trace, first, counted } = await steadyState(
    {
      process: abdRegister({ resend: 1e6, ...options }, Coordinated),
      servers: replicas + 1,
      client: registerClient({ retry: null, timeout: null }, ClientOfLast),
      latency: exponential(HOP),
      commands: COMMANDS,
      begin: 0,
      input: (value) => (f === 'read' ? { f } : { f, value }),
    },
    seed,
  )
  const seen = trace.filter(({ at }) => at >= first.completed! && at < counted.at(-1)!.completed!)
  return commitTimes(seen).commit.map((time) => time / HOP)
}

/** A replica as in the example of Stateright: without a write, each has its own initial timestamp. */
class Stateright extends AbdRegister {
  constructor(env: Env<AbdMessage>, settings: Required<AbdOptions>) {
    super(env, settings)
    this.held = Object.freeze({ timestamp: Object.freeze({ counter: 0, server: env.id }), value: null })
  }
}

/**
 * Explores every order of messages of one client that writes to the first of three servers, and one that reads from the second
 * and the third.
 */
function writeAndTwoReads(server: typeof AbdRegister = Stateright) {
  return explore(
    worldModel({
      name: 'abd-register',
      servers: { count: 3, process: abdRegister({}, server) },
      clients: {
        process: registerClient({ retry: null, timeout: null }),
        operations: [[{ f: 'write', value: 'A' }], [{ f: 'read' }, { f: 'read' }]],
        pace: 'at once',
      },
      budgets: { timers: { resend: 0 } },
      properties: [linearizableWorld(register())],
    }),
  )
}

const RUNS = 25

const statesText = `**States.** Stateright explores this protocol in one of its examples (\`linearizable-register.rs\`): two servers and two clients, each of which writes and then reads; messages
are neither lost nor duplicated, and arrive in any order. A state includes the results of the clients and their order. The larger model has three servers, one client that writes and one that reads twice; an independent program with the rules of that example finds the same number of states. Both must be met exactly, and every state must be linearizable.`

function statesTable(): string {
  const small = explore(buildModel(explorables.find(({ name }) => name === 'abd-register')!).model)
  const rows = [
    ['two servers, two writes, two reads', 544, small],
    ['three servers, one write, two reads', 500_777, writeAndTwoReads()],
  ] as const
  return [
    '| what | expected | states | |',
    '| --- | --: | --: | --- |',
    ...rows.map(([what, expected, { states, verdict }]) => {
      const met = states === expected && verdict === 'pass'
      return `| ${what} | ${expected.toLocaleString('en')} | ${states.toLocaleString('en')} | ${met ? '✓' : '**missed**'} |`
    }),
  ].join('\n')
}

const delaysText = `**Delays.** An operation takes two rounds, each to all n replicas and back from a majority. Messages take an exponential time, whose mean is the unit. A server that is not a replica carries out the operations, one after the other. A round then takes the mean of the (⌊n/2⌋ + 1)-th of n round trips. With \`oneRoundReads\`, a read takes one round if all replicas of its majority have the same value. Bound: 1 %.`

/** The mean duration of two rounds, by the number of replicas. */
const TWO_ROUNDS = new Map([
  [3, 3.648],
  [5, 3.543],
])

async function delayRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [n, expected] of TWO_ROUNDS)
    for (const [what, f, oneRoundReads] of [
      ['a write', 'write', false],
      ['a read', 'read', false],
      ['a read in one round', 'read', true],
    ] as const) {
      const delays: number[] = []
      for (let seed = 0; seed < RUNS; seed++) delays.push(...(await delaysOf(f, n, { oneRoundReads }, seed)))
      rows.push({
        what: `n = ${n}, ${what}`,
        published: oneRoundReads ? expected / 2 : expected,
        measured: meanOf(delays),
        sample: `${delays.length.toLocaleString('en')} operations`,
        within: 0.01,
      })
    }
  return rows
}
