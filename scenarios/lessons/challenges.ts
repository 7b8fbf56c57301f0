/** Each protocol with one rule missing. A student must violate its guarantee by hand. */
import { type Env, type Mutant, services } from 'seedbed'
import { lesson, type Lesson } from 'seedbed/lab'
import { transitions } from 'seedbed/protocols/circuit-breaker'
import { Paxos, paxos, paxosMutants, type Proposal } from 'seedbed/protocols/paxos'
import { raftMutants } from 'seedbed/protocols/raft'
import { twoPhaseMutants } from 'seedbed/protocols/two-phase-commit'
import { named, paxosOfThree, raftWith, Shop, shopAndBank, twoBanks } from './systems.js'

const challenge = (
  title: string,
  system: Pick<Lesson, 'scenario' | 'requests'>,
  mutant: Mutant,
  task: string,
): Lesson =>
  lesson({ title, ...system, mutant, isChallenge: true }, (sim, say) =>
    say(task, () => sim.servers.every(({ up }) => up)),
  )

class IgnoresAccepted extends Paxos {
  protected override chooseValue(): Proposal | null {
    return this.firstWish()
  }
}

const admitsAll: Mutant = {
  name: 'half-open-admits-all',
  family: 'circuit-breaker',
  summary: 'a half-open breaker lets every call through',
  source: 'opossum, issue 119',
  caughtBy: 'one-probe-at-a-time',
  difficulty: 'd1',
  scenario: shopAndBank.scenario.name,
  server: services.with({
    shop: (env: Env) =>
      new Shop(env, {
        ...transitions,
        'half-open': { ...transitions['half-open'], ask: (state) => ({ state, effect: 'probe' }) },
      }),
  }),
}

export const challenges = {
  'break-raft': challenge(
    'Break Raft',
    raftWith(3, 1),
    named(raftMutants, 'votes-twice'),
    'These servers may vote more than once in a term. Make two of them lead the same term.',
  ),
  'break-paxos': challenge(
    'Break Paxos',
    paxosOfThree,
    { ...named(paxosMutants, 'ignores-accepted'), server: paxos.with(IgnoresAccepted) },
    'These proposers ignore the values that promises report. Make two servers learn different proposals.',
  ),
  'break-commit': challenge(
    'Break two-phase commit',
    twoBanks,
    named(twoPhaseMutants, 'prepared-times-out-and-aborts'),
    'A prepared participant aborts when its timer runs out. Make one server commit and another abort.',
  ),
  'break-breaker': challenge(
    'Break the breaker',
    shopAndBank,
    admitsAll,
    'Two failures open this breaker for a second. It does not count its probes. Make it send two at once.',
  ),
}
