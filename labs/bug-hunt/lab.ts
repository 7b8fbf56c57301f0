import { at, nemesis, scenario, seconds, type Env, type MessageView, type ProcessFactory } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { lab, type Part, type Property } from 'seedbed/lab'
import { bursts, storeClients } from '../common/clients'
import { storm } from '../common/faults'
import { burstsAt, withLargeNumbers, withOlderEntries, type Watching } from './grader/rare-runs'
import { innocent, suspects } from './grader/suspects'

/** Returns a function that shows the messages between servers to a new check of the student. */
function watcher(check: ProcessFactory): (message: MessageView) => string | undefined {
  const watching: any = createProcess(check, { id: 'check' } as Env)
  return ({ kind, body, from, to }) => {
    const sentence = kind === 'message' && watching.receive(body, from, to)
    return sentence ? String(sentence) : undefined
  }
}

/** All servers restart together, twice, so that each run has several elections and needs the disks. */
const blackouts = [1000, 2000].flatMap((time) =>
  [1, 2, 3, 4, 5].map((n) => at(time).crash(`n${n}`, { restartAfter: 50 })),
)

const cluster = (process: ProcessFactory) => ({
  servers: { count: 5, process },
  clients: storeClients(),
  duration: seconds(3),
})

const withBlackouts = (process: ProcessFactory, watching: Watching) =>
  scenario({
    name: 'hunt',
    ...cluster(process),
    faults: [nemesis({ only: ['crash', 'partition', 'loss', 'duplicate'] }), ...blackouts],
    defaultChecks: false,
    ...watching,
  })

const inAStorm = (process: ProcessFactory, watching: Watching) => storm({ ...cluster(process), ...watching })

/** A leader in the minority gets many commands, and the majority replaces them by one. Then the minority asks for votes with shorter logs. */
const withReplacedEntries = (watching: Watching) =>
  scenario({
    name: 'replaced',
    ...cluster(innocent),
    clients: burstsAt([400, 1], [510, 6], [1100, 1]),
    faults: [
      at(500).partition(['n1', 'n2'], ['n3', 'n4', 'n5']).until(1300),
      ...['n3', 'n4', 'n5'].map((node) => at(1600).crash(node).until(2000)),
    ],
    defaultChecks: false,
    ...watching,
  })

const accusing = (check: ProcessFactory): Watching => ({
  checks: [{ name: 'your-check', monitor: () => ({ sent: watcher(check) }) }],
})

const rule = 'A check that reports a correct system is useless. This run has the correct Raft.'

/** The runs with public seeds find false alarms. The few others only keep a check from knowing all runs. */
const acquits: Part[] = [
  { rule, seeds: 8, publicSeeds: true, test: (check) => withReplacedEntries(accusing(check)) },
  {
    rule,
    seeds: 20,
    publicSeeds: true,
    test: (check) => inAStorm(innocent, { clients: bursts, ...accusing(check) }),
  },
  { rule, seeds: 20, publicSeeds: true, test: (check) => inAStorm(innocent, accusing(check)) },
  { rule, seeds: 6, publicSeeds: true, test: (check) => withBlackouts(innocent, accusing(check)) },
  { rule, seeds: 1, publicSeeds: true, test: (check) => withOlderEntries(accusing(check)) },
  { rule, seeds: 1, publicSeeds: true, test: (check) => withLargeNumbers(accusing(check)) },
  { rule, seeds: 2, test: (check) => withBlackouts(innocent, accusing(check)) },
]

/** A check must report messages of both groups, so that it cannot watch only one server. */
const GROUPS = [
  ['n1', 'n2'],
  ['n3', 'n4', 'n5'],
]

function reports(name: string, suspect: ProcessFactory, senders: readonly string[]): Part {
  const reaches = `a message of suspect ${name} that your check reports, from ${senders.join(' or ')}`
  const reporting = (check: ProcessFactory): Watching => ({
    checks: [],
    sometimes: [
      {
        name: reaches,
        monitor() {
          const watch = watcher(check)
          return { sent: (message) => watch(message) !== undefined && senders.includes(message.from) }
        },
      },
    ],
  })
  return {
    test: (check) => withBlackouts(suspect, reporting(check)),
    seeks: reaches,
    seeds: 200,
    publicSeeds: true,
  }
}

const convicts = ([name, suspect]: [string, ProcessFactory]): Property => ({
  name: `convicts suspect ${name}`,
  points: 20,
  rule: 'Each suspect breaks one rule of Figure 2 on all its servers, in a way that their messages show.',
  test: [...acquits, ...GROUPS.map((senders) => reports(name, suspect, senders))],
})

export default lab({
  name: 'bug-hunt',
  summary: 'a check that tells five faulty Rafts from the correct one',
  file: 'check.ts',
  solution: 'Check',
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [{ name: 'suspects', properties: Object.entries(suspects).map(convicts) }],
})
