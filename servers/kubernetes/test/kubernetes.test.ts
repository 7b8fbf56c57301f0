import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { at, run, scenario, seconds, type Check } from 'seedbed'
import {
  controllersFinish,
  keepsDependents,
  kubernetes,
  resourcesIn,
  restartsChangeNothing,
} from 'seedbed/kubernetes'
import { client, programs } from 'seedbed/node'
import operator from '../../../examples/operator/operator.scenario.js'
import { changesOn } from '../cluster.js'
import { answersOf } from './requests.js'

/** The answers of Kubernetes 1.34 to the same requests. */
const recorded = JSON.parse(
  readFileSync(new URL('answers.json', import.meta.url), 'utf8'),
) as readonly string[]

/** A request at a time, as `POST /api/v1/…` with its body. */
type Asked = readonly [at: number, request: string, body?: object]

const ask = client(async ([request, body]: [string, object?]) => {
  const [method, path] = request.split(' ')
  const reply = await fetch(`http://kubernetes:6443${path}`, { method, body: body && JSON.stringify(body) })
  return reply.status
})

/** Clients that send these requests. */
const asking = (asked: readonly Asked[]) => ({
  count: 1,
  process: ask,
  workload: {
    draw: () => asked.map(([time, ...input]) => ({ at: time, input })),
    probe: () => ['GET /api'],
  },
})

it('answers like Kubernetes', async () => {
  const asks = scenario({
    name: 'asks',
    servers: programs({ kubernetes: kubernetes() }),
    clients: {
      count: 1,
      process: client(() => answersOf('http://kubernetes:6443', {}), { timeout: seconds(30) }),
      workload: { draw: () => [{ at: 100, input: null }], probe: () => null },
    },
    duration: seconds(30),
    defaultChecks: false,
    checks: [],
  })
  const { history } = await run(asks, { seed: 1 })
  expect(history[0].output).toEqual(recorded)
})

const apps = '/apis/apps/v1/namespaces/default'
const template = {
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'web', image: 'web' }] },
}

/** Returns what a cluster contains after these requests: names, and the number of ready pods. */
async function contentsAfter(asked: readonly Asked[]): Promise<readonly string[]> {
  let contents: readonly string[] = []
  const reads: Check = {
    name: 'reads',
    monitor: (view) => ({
      end() {
        contents = ['deployments', 'statefulsets', 'jobs', 'pods', 'persistentvolumeclaims'].flatMap(
          (resource) =>
            resourcesIn(view, resource).map(({ metadata, status }) =>
              `${resource} ${metadata.name.replace(/-[a-z0-9]{5,}/g, '-…')} ${status?.readyReplicas ?? status?.phase ?? status?.succeeded ?? ''}`.trim(),
            ),
        )
        return { verdict: 'pass' }
      },
    }),
  }
  const of = scenario({
    name: 'contents',
    servers: programs({ kubernetes: kubernetes() }),
    clients: asking(asked),
    duration: seconds(30),
    checks: [reads, controllersFinish],
  })
  const { violations } = await run(of, { seed: 1 })
  expect(violations).toEqual([])
  return contents
}

describe('controllers', () => {
  const selector = { matchLabels: template.metadata.labels }
  const web = { metadata: { name: 'web' }, spec: { replicas: 2, selector, template } }
  const changed = { ...template, spec: { containers: [{ name: 'web', image: 'web:2' }] } }
  const volume = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  }
  const db = {
    metadata: { name: 'db' },
    spec: { replicas: 2, selector, template, volumeClaimTemplates: [volume] },
  }
  const job = {
    metadata: { name: 'report' },
    spec: { template: { spec: { ...template.spec, restartPolicy: 'Never' } } },
  }

  it('keep the pods that objects demand', async () => {
    const contents = await contentsAfter([
      [100, `POST ${apps}/deployments`, web],
      [100, `POST ${apps}/statefulsets`, db],
      [100, 'POST /apis/batch/v1/namespaces/default/jobs', job],
    ])
    expect(contents).toEqual([
      'deployments web 2',
      'statefulsets db 2',
      'jobs report 1',
      ...['pods db-0 Running', 'pods db-1 Running', 'pods report-… Succeeded'],
      ...['pods web-…-… Running', 'pods web-…-… Running'],
      ...['persistentvolumeclaims data-db-0 Bound', 'persistentvolumeclaims data-db-1 Bound'],
    ])
  })

  it('follow the settings of jobs and deployments', async () => {
    const jobs = '/apis/batch/v1/namespaces/default/jobs'
    const jobWith = (name: string, more: object) => ({ metadata: { name }, spec: { ...job.spec, ...more } })
    const contents = await contentsAfter([
      [100, `POST ${jobs}`, jobWith('many', { completions: 3, parallelism: 2 })],
      [100, `POST ${jobs}`, jobWith('wait', { suspend: true })],
      [100, `POST ${jobs}`, jobWith('ttl', { ttlSecondsAfterFinished: 5 })],
      [100, `POST ${jobs}`, jobWith('left', {})],
      [100, `POST ${apps}/deployments`, { metadata: { name: 'idle' }, spec: { ...web.spec, paused: true } }],
      [100, `POST ${apps}/deployments`, web],
      [9000, `DELETE ${jobs}/left`],
      [
        9000,
        `PUT ${apps}/deployments/web`,
        { ...web, spec: { ...web.spec, template: changed, strategy: { type: 'Recreate' } } },
      ],
    ])
    expect(contents).toEqual([
      ...['deployments idle', 'deployments web 2', 'jobs many 3', 'jobs wait', 'pods left-… Succeeded'],
      ...Array<string>(3).fill('pods many-… Succeeded'),
      ...Array<string>(2).fill('pods web-…-… Running'),
    ])
  })

  /** Returns the states of one object after each change, with the time. */
  async function statesOf(name: string, asked: readonly Asked[]) {
    const states: { at: number; status: any }[] = []
    const reads: Check = {
      name: 'reads',
      monitor: (view) => ({
        end() {
          for (const { at: time, resource, object } of view.nodes.flatMap(changesOn))
            if (`${resource}/${object.metadata.name}` === name)
              states.push({ at: time, status: object.status })
          return { verdict: 'pass' }
        },
      }),
    }
    const servers = programs({ kubernetes: kubernetes() })
    await run(
      scenario({ name: 'states', servers, clients: asking(asked), duration: seconds(60), checks: [reads] }),
      { seed: 1 },
    )
    return states.map((state) => ({ ...state.status, at: state.at - states[0].at }))
  }

  it.each([
    [{ maxSurge: 1, maxUnavailable: 0 }, 5, 4],
    [{ maxSurge: 0, maxUnavailable: '50%' }, 4, 2],
    [{ maxSurge: '1%', maxUnavailable: '49%' }, 5, 3],
  ])('roll out four pods within %j', async (rollingUpdate, most, fewest) => {
    const spec = { ...web.spec, replicas: 4, strategy: { rollingUpdate } }
    const states = await statesOf('deployments/web', [
      [100, `POST ${apps}/deployments`, { ...web, spec }],
      [9000, `PUT ${apps}/deployments/web`, { ...web, spec: { ...spec, template: changed } }],
    ])
    const rollout = states.filter(({ observedGeneration }) => observedGeneration === 2)
    expect(Math.max(...rollout.map(({ replicas }) => replicas))).toBe(most)
    expect(Math.min(...rollout.map(({ availableReplicas }) => availableReplicas))).toBe(fewest)
    const done = rollout.filter(({ conditions }) => conditions[1].reason === 'NewReplicaSetAvailable')
    expect(done).toMatchObject([{ replicas: 4, updatedReplicas: 4, availableReplicas: 4 }])
  })

  it.each([
    ['deployments', web, 10],
    ['statefulsets', db, 20],
  ])('count the pods of %s as available only after minReadySeconds', async (resource, object, least) => {
    const states = await statesOf(`${resource}/${object.metadata.name}`, [
      [100, `POST ${apps}/${resource}`, { ...object, spec: { ...object.spec, minReadySeconds: 10 } }],
    ])
    const { at: time } = states.find(({ availableReplicas }) => availableReplicas === 2)
    expect(time).toBeGreaterThan(seconds(least - 1))
    expect(time).toBeLessThan(seconds(least + 4))
  })

  it('report a deployment that makes no progress', async () => {
    const gated = { ...template, spec: { ...template.spec, schedulingGates: [{ name: 'closed' }] } }
    const states = await statesOf('deployments/web', [
      [
        100,
        `POST ${apps}/deployments`,
        { ...web, spec: { ...web.spec, template: gated, progressDeadlineSeconds: 20 } },
      ],
    ])
    expect(states.at(-1).conditions).toMatchObject([
      { status: 'False' },
      { status: 'False', reason: 'ProgressDeadlineExceeded' },
    ])
    expect(Math.round(states.at(-1).at / 1000)).toBe(20)
  })

  it.each([
    ['DeadlineExceeded', { completions: 9, activeDeadlineSeconds: 5 }],
    [
      'BackoffLimitExceeded',
      { backoffLimit: 1, template: { spec: { ...job.spec.template.spec, activeDeadlineSeconds: 1 } } },
    ],
  ])('fail a job with %s', async (reason, more) => {
    const states = await statesOf('jobs/report', [
      [100, 'POST /apis/batch/v1/namespaces/default/jobs', { ...job, spec: { ...job.spec, ...more } }],
    ])
    expect(states.at(-1).conditions).toMatchObject(
      ['FailureTarget', 'Failed'].map((type) => ({ type, status: 'True', reason })),
    )
  })

  it('give pods different addresses, and report the end of their containers', async () => {
    const podOf = (name: string) => ({
      metadata: { name },
      spec: { ...template.spec, activeDeadlineSeconds: 2 },
    })
    const asked = ['a', 'b'].map((name): Asked => [100, 'POST /api/v1/namespaces/default/pods', podOf(name)])
    const [a, b] = [(await statesOf('pods/a', asked)).at(-1), (await statesOf('pods/b', asked)).at(-1)]
    expect(a.podIP).not.toBe(b.podIP)
    expect(a.conditions.at(-1)).toMatchObject({ type: 'Ready', status: 'False' })
    expect(a.containerStatuses).toMatchObject([{ ready: false, state: { terminated: { exitCode: 137 } } }])
  })

  it('report the capacity of a claim that grows', async () => {
    const claims = '/api/v1/namespaces/default/persistentvolumeclaims'
    const sized = (storage: string) => ({
      ...volume,
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
    })
    const states = await statesOf('persistentvolumeclaims/data', [
      [100, `POST ${claims}`, sized('1Gi')],
      [2000, `PUT ${claims}/data`, sized('2Gi')],
    ])
    expect(states.map(({ capacity }) => capacity?.storage)).toEqual([undefined, '1Gi', '1Gi', '2Gi'])
  })

  it('empty a deleted namespace', async () => {
    const contents = await contentsAfter([
      [100, 'POST /api/v1/namespaces', { metadata: { name: 'shop' } }],
      [1000, 'POST /apis/apps/v1/namespaces/shop/statefulsets', db],
      [9000, 'DELETE /api/v1/namespaces/shop'],
      [15_000, 'POST /api/v1/namespaces', { metadata: { name: 'shop' } }],
      [16_000, 'POST /apis/batch/v1/namespaces/shop/jobs', job],
    ])
    expect(contents).toEqual(['jobs report 1', 'pods report-… Succeeded'])
  })

  it('delete what belongs to deleted objects, but not the volumes of a stateful set', async () => {
    const contents = await contentsAfter([
      [100, `POST ${apps}/deployments`, web],
      [100, `POST ${apps}/statefulsets`, db],
      [9000, `DELETE ${apps}/deployments/web`],
      [9000, `DELETE ${apps}/statefulsets/db`, { propagationPolicy: 'Foreground' }],
    ])
    expect(contents).toEqual([
      'persistentvolumeclaims data-db-0 Bound',
      'persistentvolumeclaims data-db-1 Bound',
    ])
  })
})

it.each([
  [
    '',
    'after a restart, controller has created configmaps "b", although nothing had changed for 20 s: it had missed something',
  ],
  ['lists', undefined],
])('restarts-change-nothing finds a controller that misses changes: MODE=%s', async (MODE, message) => {
  const boxes = '/apis/example.com/v1/namespaces/default/boxes'
  const box = (name: string) => ({ apiVersion: 'example.com/v1', kind: 'Box', metadata: { name } })
  const of = scenario({
    name: 'boxes',
    servers: programs(
      { kubernetes: kubernetes(), controller: './programs/labels-boxes.cjs' },
      { env: { MODE } },
    ),
    clients: asking([
      [1000, `POST ${boxes}`, box('a')],
      [2500, `POST ${boxes}`, box('b')],
    ]),
    faults: [
      at(2000).fault('reset-connections', { node: 'controller' }),
      at(30_000).crash('controller', { restartAfter: 0 }),
    ],
    duration: seconds(45),
    checks: [restartsChangeNothing('controller')],
  })
  const { violations, reached } = await run(of, { seed: 1, outsideModel: true })
  expect(reached).toContain(
    'a restart of controller in a quiet cluster that restarts-change-nothing can judge',
  )
  expect(violations[0]?.message).toBe(message)
})

it('keepsDependents finds a deleted volume of a live owner, and needs an owner to judge', async () => {
  const core = 'http://kubernetes:6443/api/v1/namespaces/default'
  const post = async (resource: string, metadata: object, spec = {}) =>
    (
      await fetch(`${core}/${resource}`, { method: 'POST', body: JSON.stringify({ metadata, spec }) })
    ).json() as Promise<any>
  const deleting = (isOwned: boolean) =>
    scenario({
      name: 'deleting',
      servers: programs({ kubernetes: kubernetes() }),
      clients: {
        count: 1,
        process: client(async () => {
          const { uid } = (await post('configmaps', { name: 'db' })).metadata
          const ownerReferences = isOwned ? [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'db', uid }] : []
          const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
          await post('persistentvolumeclaims', { name: 'data', ownerReferences }, spec)
          await fetch(`${core}/persistentvolumeclaims/data`, { method: 'DELETE' })
        }),
        workload: { draw: () => [{ at: 100, input: null }], probe: () => null },
      },
      duration: seconds(1),
      checks: [keepsDependents()],
      defaultChecks: false,
      sometimes: keepsDependents().reaches ?? [],
    })
  const state = 'an object with an owner that keeps-persistentvolumeclaims can judge'
  const owned = await run(deleting(true), { seed: 1 })
  expect(owned.violations[0]?.message).toMatch(/"data" was deleted, but the ConfigMap "db"/)
  expect(owned.reached).toContain(state)
  expect((await run(deleting(false), { seed: 1 })).reached).not.toContain(state)
})

describe('a pod that needs other objects', () => {
  const core = 'POST /api/v1/namespaces/default'
  const pod = (name: string, container: object, volume?: object): Asked => {
    const volumeMounts = volume && [{ name: 'v', mountPath: '/v' }]
    const containers = [{ name: 'c', image: 'i', volumeMounts, ...container }]
    const spec = { containers, volumes: volume && [{ name: 'v', ...volume }] }
    return [100, `${core}/pods`, { metadata: { name }, spec }]
  }
  const pods = [
    pod('a', {}, { secret: { secretName: 's' } }),
    pod('b', {}, { projected: { sources: [{ configMap: { name: 'm' } }] } }),
    pod('c', {}, { persistentVolumeClaim: { claimName: 'v' } }),
    pod('d', { envFrom: [{ configMapRef: { name: 'm' } }] }),
    pod('e', { env: [{ name: 'K', valueFrom: { secretKeyRef: { name: 's', key: 'k' } } }] }),
    pod('f', { env: [{ name: 'K', valueFrom: { secretKeyRef: { name: 's', key: 'typo' } } }] }),
    pod('g', { envFrom: [{ secretRef: { name: 'none', optional: true } }] }),
    pod('h', {}, { configMap: { name: 'kube-root-ca.crt' } }),
  ]
  const waiting = async (asked: readonly Asked[]): Promise<string> =>
    (await contentsAfter(asked)).flatMap((line) => /^pods (.) Pending$/.exec(line)?.[1] ?? []).join('')

  it('waits for them, unless they are optional', async () => {
    expect(await waiting(pods)).toBe('abcdef')
  })

  it('starts when they exist with its keys', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    const needed: readonly Asked[] = [
      [4000, `${core}/secrets`, { metadata: { name: 's' }, stringData: { k: '' } }],
      [4000, `${core}/configmaps`, { metadata: { name: 'm' } }],
      [4000, `${core}/persistentvolumeclaims`, { metadata: { name: 'v' }, spec }],
    ]
    expect(await waiting([...pods, ...needed])).toBe('f')
  })
})

it('controllersFinish finds a program that never stops writing', async () => {
  const of = scenario({
    name: 'restless',
    servers: programs({ kubernetes: kubernetes(), controller: './programs/never-rests.cjs' }),
    duration: seconds(1),
    checks: [controllersFinish],
  })
  const { violations, reached } = await run(of, { seed: 1 })
  expect(violations[0]?.message).toMatch(/^configmaps ".*" was changed 1 times in the last 20 s/)
  expect(reached).toEqual(['a change by a program that controllers-finish can judge'])
})

it('the example deletes the volume of a live database', async () => {
  const { violations } = await run(operator, {
    seed: 16,
    strategy: 'portfolio-1',
    parameters: { mistake: 'by-name' },
  })
  expect(violations[0]?.message).toMatch(
    /^persistentvolumeclaims "c\d-data" was deleted, but the Database "c\d" to which it belongs exists$/,
  )
})
