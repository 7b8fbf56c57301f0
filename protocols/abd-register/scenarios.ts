import { at, linearizable, nemesis, recovers, seconds, uniform, type Nemesis, type Workload } from 'seedbed'
import { register } from 'seedbed/check'
import { abdInvariants, abdRegister as server } from './index.js'
import { abdSometimes, requestsAreAnswered } from './invariants.js'
import { RegisterClient, registerClient, type RegisterMessage } from 'seedbed/protocols/register'
import { together } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'
import { honestDisks } from '../common/fault-models.js'

/** Random reads and writes. Some values are written repeatedly, so that different writes have the same value. */
const readsAndWrites = (operations: number): Workload => ({
  draw: ({ client, random, duration }) =>
    Array.from({ length: operations }, () => Math.round(duration * random.next()))
      .sort((a, b) => a - b)
      .map((at, n) => {
        if (random.chance(0.5)) return { at, input: { f: 'read' } }
        return { at, input: { f: 'write', value: random.chance(0.2) ? 'common' : `${client}.${n}` } }
      }),
  probe: ({ client, random }) =>
    random.chance(0.5) ? { f: 'read' } : { f: 'write', value: `${client}.probe` },
})

/** In half of the runs, periods in which messages arrive twice, and some copies arrive long after the end of their operation. */
function lateCopies(): Nemesis {
  const draw: Nemesis = ({ random, duration }) => {
    if (random.chance(0.5)) return []
    return Array.from({ length: 3 }, () => at(random.int(0, Math.floor(duration / 2)))).flatMap((spell) => [
      spell.duplicate(0.5).lasting(500),
      spell.fault('reorder', { rate: 0.3, by: 200 }).lasting(500),
    ])
  }
  return Object.assign(draw, { mixes: true })
}

/** In half of the runs, servers that restart at once while answers of another replica are late. */
function quickRestarts(): Nemesis {
  const draw: Nemesis = ({ random, duration, servers }) => {
    if (random.chance(0.5)) return []
    return Array.from({ length: 40 }, () => random.int(0, duration - 200)).flatMap((spell) => [
      at(spell)
        .latency(uniform(30, 120), { from: [random.pick(servers)] })
        .lasting(50),
      at(spell + random.int(5, 60))
        .crash(random.pick(servers))
        .lasting(random.int(1, 10)),
    ])
  }
  return Object.assign(draw, { mixes: true })
}

/** Repeats a request at the same server, because a second server might carry out a write again. */
class StayingClient<M = RegisterMessage> extends RegisterClient<M> {
  override timeout(name: string): void {
    if (name === 'retry') this.turn--
    super.timeout(name)
  }
}

const parameters = { servers: 5, clients: 5, operations: 50, seconds: 6, oneRoundReads: false }

const build = ({ servers, clients, operations, seconds: length, oneRoundReads }: typeof parameters) => ({
  servers: { count: servers, process: server({ oneRoundReads }) },
  clients: {
    count: clients,
    process: registerClient({ retry: 30, timeout: 400 }, StayingClient),
    workload: readsAndWrites(operations),
  },
  network: { latency: uniform(1, 10) },
  faults: together(nemesis(), lateCopies(), quickRestarts()),
  // A replica relies on its disk to keep flushed data. It detects damage and stops, but cannot detect a loss.
  faultModel: honestDisks,
  duration: seconds(length),
  checks: [
    ...abdInvariants,
    requestsAreAnswered,
    linearizable(register()),
    recovers({ within: seconds(10) }),
  ],
  sometimes: abdSometimes,
})

/** One register on five servers, read and written by all clients, under all faults that it claims to survive. @public */
export const abdRegister = ownScenario({
  name: 'abd-register',
  summary: 'one register on five servers, read and written through majorities, without consensus',
  parameters,
  build,
})

/** The same register with reads that take one round if all answers agree. @public */
export const abdRegisterOneRound = ownScenario({
  name: 'abd-register-one-round',
  summary: 'the same register, whose reads skip the second round if a majority has the same value',
  parameters: { ...parameters, oneRoundReads: true },
  build,
})
