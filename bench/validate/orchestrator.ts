import { at } from 'seedbed'
import { kubelet, Kubelet } from 'seedbed/protocols/orchestrator'
import { proxyClient } from '../../protocols/orchestrator/client.js'
import { exactly, watch } from './cluster.js'
import { meanOf, type Row, type Section, table } from './section.js'

/** Compares the orchestrator with what follows from the rules and defaults of Kubernetes. */
export async function orchestratorSection(): Promise<Section> {
  return {
    title: 'Orchestrator',
    body: [
      updateText,
      table(await updateRows(), '', 0, 'expected'),
      scalingText,
      await scalingTable(),
      refusedText,
      table(await refusedRows(), '', 1, 'expected'),
      `With a proxy delay of 1 s and a sleep of 5 s, the ${TRIALS} pods refused ${(await refusals(1, 5)).reduce((sum, count) => sum + count)} requests.`,
      failureText,
      table(await failureRows(), ' s', 1, 'expected'),
    ].join('\n\n'),
  }
}

// Updates.

const updateText = `**Rolling updates with the default limits.** A deployment of n pods may have ⌈n/4⌉ more and ⌊n/4⌋ fewer during an update. All pods take 2 s to start, so an update has rounds in which several pods start together.`

async function updateRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [replicas, rounds] of [
    [1, 1],
    [3, 3],
    [4, 2],
    [10, 2],
  ])
    rows.push({
      what: `n = ${replicas}: rounds`,
      published: rounds,
      measured: exactly(await roundsOf(replicas)),
      sample: '1 update',
      within: 0,
    })
  return rows
}

const UPDATE = 60_000

/** Returns the number of times at which new pods start during an update. */
async function roundsOf(replicas: number): Promise<number> {
  const starts: number[] = []
  const deployment = { kind: 'Deployment', name: 'web', replicas, revision: 'v1' } as const
  await watch({
    manifests: [deployment],
    faults: [
      {
        at: UPDATE,
        fault: 'operate',
        node: 'api-1',
        command: 'apply',
        given: { ...deployment, revision: 'v2' },
      },
    ],
    duration: 2 * UPDATE,
    look({ object }, now) {
      if (object.kind !== 'Pod' || object.revision !== 'v2' || object.node !== undefined) return
      if (now - (starts.at(-1) ?? 0) > 1_000) starts.push(now)
    },
  })
  return starts.length
}

const scalingText = `**Steps of the autoscaler.** The load of a deployment with one pod needs 50 pods. Every 15 s, the autoscaler may double the number or raise it to 4; with a section \`behavior\`, it may double it or add 4.`

async function scalingTable(): Promise<string> {
  const rows: string[] = []
  for (const [hasBehavior, expected] of [
    [false, '1 4 8 16 32 50'],
    [true, '1 5 10 20 40 50'],
  ] as const) {
    const steps = (await scalingSteps(hasBehavior)).join(' ')
    const verdict = steps === expected ? '✓' : '**missed**'
    rows.push(`| ${hasBehavior ? 'with' : 'without'} | ${expected} | ${steps} | ${verdict} |`)
  }
  return ['| `behavior` | expected | measured | |', '| --- | --- | --- | --- |', ...rows].join('\n')
}

/** Returns the numbers of replicas, one for each step. */
async function scalingSteps(hasBehavior: boolean): Promise<readonly number[]> {
  const steps: number[] = []
  const autoscale = { load: 2_500, target: 50, hasBehavior }
  await watch({
    manifests: [{ kind: 'Deployment', name: 'web', replicas: 1, revision: 'v1', autoscale }],
    faults: [],
    duration: 3 * UPDATE,
    look({ object }) {
      if (object.kind === 'Deployment') steps.push(object.replicas)
    },
  })
  return steps
}

// Refused requests.

const refusedText = `**Requests that a deleted pod refuses.** Each of four pods gets 10 requests a second, and one is deleted. It refuses requests from the end of its preStop sleep until the proxies know: 10 · max(0, delay − sleep) on average. Bound: 5 %.`

const DELETED = 20_000

const TRIALS = 200

async function refusedRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [delay, sleep] of [
    [5, 0],
    [5, 2],
  ])
    rows.push({
      what: `proxy delay ${delay} s, sleep ${sleep} s`,
      published: 10 * (delay - sleep),
      measured: meanOf(await refusals(delay, sleep)),
      sample: `${TRIALS} deletions`,
      within: 0.05,
    })
  return rows
}

/** Returns the numbers of refused requests of several deletions. The delay and the sleep are in seconds. */
async function refusals(delay: number, sleep: number): Promise<readonly number[]> {
  const refused: number[] = []
  for (let seed = 1; seed <= TRIALS; seed++)
    refused.push(await refusedRequests(delay * 1_000, sleep * 1_000, seed))
  return refused
}

async function refusedRequests(proxyDelay: number, preStop: number, seed: number): Promise<number> {
  const pods = ['a', 'b', 'c', 'd'].map(
    (name) => ({ kind: 'Pod', name, app: 'web', revision: 'v1', ready: false }) as const,
  )
  const times = Array.from({ length: 400 }, (_, n) => DELETED - 1_000 + n * 25)
  const { history } = await watch({
    manifests: [{ kind: 'Deployment', name: 'web', replicas: 4, revision: 'v1' }, ...pods],
    faults: [
      { at: DELETED, fault: 'operate', node: 'api-1', command: 'delete', given: { kind: 'Pod', name: 'a' } },
    ],
    duration: DELETED + 10_000,
    seed,
    machine: kubelet({ preStop }),
    client: { process: proxyClient({ app: 'web', proxyDelay }), times },
  })
  return history.filter(({ outcome }) => outcome === 'fail').length
}

// Failures.

const failureText = `**How soon failures are noticed.** A machine renews its lease every 10 s; the controller looks every 5 s, and waits for more than 50 s. Pods tolerate an unreachable machine for 300 s. A pod is no longer ready after three failed probes, one every 10 s. Failures come at random times. A leader renews its leadership every 2 s; others take over 15 s after the last renewal that they have seen, and look every 2 to 4.4 s. Bound: 2 %.`

const FAILURES = 150

async function failureRows(): Promise<Row[]> {
  const machines = await Promise.all(Array.from({ length: FAILURES }, (_, n) => machineFailure(n + 1)))
  const row = (what: string, published: number, sample: readonly number[]): Row => ({
    what,
    published,
    measured: meanOf(sample),
    sample: `${sample.length} failures`,
    within: 0.02,
  })
  const unready = async (takes: number): Promise<number[]> => {
    const times: number[] = []
    for (let n = 0; n < FAILURES; n++) times.push(await podFailure(takes, 30_000 + (n * 10_000) / FAILURES))
    return times
  }
  return [
    row(
      'a machine crashes: unreachable after',
      52.5,
      machines.map(([unreachable]) => unreachable),
    ),
    row(
      'its pods are deleted after another',
      300,
      machines.map(([unreachable, deleted]) => deleted - unreachable),
    ),
    row('a pod fails its probes: unready after', 25, await unready(0)),
    row('its probes time out: unready after', 26, await unready(1_000)),
    row('a leader crashes, one standby: successor after', 17.4, await leaderFailures(1)),
    row('a leader crashes, two standbys: successor after', 16.5, await leaderFailures(2)),
  ]
}

/** Returns when a crashed machine counts as unreachable, and when its pod is deleted, in seconds after the crash. */
async function machineFailure(seed: number): Promise<readonly [unreachable: number, deleted: number]> {
  // The machine starts at a random moment between two looks of the controller, and crashes at a random moment between two renewals.
  const start = 1 + ((seed * 7_919) % 10_000)
  const crash = 40_000 + ((seed * 104_729) % 10_000)
  let [unreachable, deleted] = [NaN, NaN]
  await watch({
    manifests: [{ kind: 'Pod', name: 'a', app: 'none', revision: 'v1', node: 'node-1', ready: false }],
    faults: [at(0).crash('node-1').until(start), at(crash).crash('node-1').until(460_000)],
    duration: 460_000,
    seed,
    look({ object }, now) {
      if (object.kind === 'Node' && !object.ready) unreachable = (now - crash) / 1_000
      if (object.kind === 'Pod' && object.deleting) deleted ||= (now - crash) / 1_000
    },
  })
  return [unreachable, deleted]
}

/** Returns how long it takes until a crashed leader has a successor, in seconds. */
async function leaderFailures(standbys: number): Promise<readonly number[]> {
  const times: number[] = []
  for (let seed = 1; seed <= 2 * FAILURES; seed++) {
    const crash = 40_000 + ((seed * 104_729) % 10_000)
    // The others start later, so the first one leads.
    const others = Array.from({ length: standbys }, (_, n) =>
      at(0)
        .crash(`controllers-${n + 2}`)
        .until(5_000),
    )
    let successor = NaN
    await watch({
      manifests: [],
      faults: [...others, at(crash).crash('controllers-1').until(80_000)],
      duration: 80_000,
      seed,
      machines: 1,
      managers: standbys + 1,
      look({ object }, now) {
        if (object.kind === 'Leadership' && now > crash) successor ||= (now - crash) / 1_000
      },
    })
    times.push(successor)
  }
  return times
}

/** Returns how long a pod that fails at `time` still counts as ready, in seconds. */
async function podFailure(takes: number, time: number): Promise<number> {
  let unready = NaN
  class Failing extends Kubelet {
    protected override async isReady(): Promise<boolean> {
      if (this.env.uptime() < time) return true
      if (takes > 0) await this.env.sleep(takes)
      return false
    }
  }
  await watch({
    manifests: [{ kind: 'Pod', name: 'a', app: 'none', revision: 'v1', node: 'node-1', ready: false }],
    faults: [],
    duration: time + 40_000,
    machine: kubelet({}, Failing),
    machines: 1,
    look({ object }, now) {
      if (object.kind === 'Pod' && !object.ready && now > time) unready = (now - time) / 1_000
    },
  })
  return unready
}
