// The garbage collector and the controllers of workloads.
const { probes } = require('../../../../test/comparison/probes.cjs')
const {
  post,
  put,
  get,
  del,
  merge,
  watch,
  sleep,
  N,
  A,
  B,
  tpl,
  work,
  cm,
  plain,
  hooks,
} = require('./api.cjs')
const { startCluster } = require('./cluster.cjs')

const ref = ({ apiVersion, kind, metadata: { name, uid } }, more) => ({
  apiVersion,
  kind,
  name,
  uid,
  ...more,
})
const map = (n, name, ownerReferences, finalizers) =>
  post(N(n, 'configmaps'), cm(name, {}, { ownerReferences, finalizers }))
const HOLD = ['a.io/hold']
const FOREGROUND = { propagationPolicy: 'Foreground' }
const ORPHAN = { propagationPolicy: 'Orphan' }
const BLOCKS = { blockOwnerDeletion: true }

/** Waits, and returns each object: its name, whether it is being deleted, and its owners. */
async function left(path, ms = 1500) {
  await sleep(ms)
  const { items } = await get(path)
  return items
    .map(({ metadata: { name, deletionTimestamp, ownerReferences = [] } }) =>
      [name, deletionTimestamp ? 'ending' : [], ownerReferences.map((owner) => `of ${owner.name}`)]
        .flat()
        .join(' ')
        .replace(/-[a-z\d]{5,}/g, '-*'),
    )
    .sort()
}
const maps = (n) => left(N(n, 'configmaps'))
const pods = (n, ms = 3000) => left(N(n, 'pods'), ms)

/** Creates a workload, and waits until its pods are ready. */
async function running(n, kind, spec) {
  const path = A(n, `${kind.toLowerCase()}s`)
  await post(path, work(kind, spec))
  for (let i = 0; i < 40 && (await get(`${path}/w`)).status.readyReplicas !== (spec?.replicas ?? 1); i++)
    await sleep(250)
  await sleep(300)
  return `${path}/w`
}
async function job(n, spec, pod) {
  const template = { spec: { ...tpl().spec, restartPolicy: 'Never', ...pod } }
  await post(B(n, 'jobs'), { metadata: { name: 'j' }, spec: { template, ...spec } })
  return B(n, 'jobs/j')
}
const image = (name) => ({ spec: { template: { spec: { containers: [{ name: 'c', image: name }] } } } })
const firstPod = async (n) => N(n, `pods/${(await get(N(n, 'pods'))).items[0].metadata.name}`)
const claim = (name) => ({
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
})

async function statusOf(path, ms = 0) {
  await sleep(ms)
  return plain((await get(path)).status)
}
const reasonsOf = async (path, ms) =>
  (await statusOf(path, ms)).conditions?.map(({ type, status, reason }) => [type, status, reason].join(' '))

/** Returns the order in which pods are marked for deletion, vanish and appear during an action. */
async function orderDuring(n, act, ms) {
  const { resourceVersion } = (await get(N(n, 'pods'))).metadata
  const events = watch(N(n, `pods?watch=1&resourceVersion=${resourceVersion}`), ms)
  await act()
  const steps = (await events).flatMap(({ type, object: { metadata } }) =>
    type === 'MODIFIED' && !metadata.deletionTimestamp ? [] : `${type} ${metadata.name}`,
  )
  return [...new Set(steps)]
}

const all = {
  async 'an owner in another namespace'(n) {
    await map(n, 'd', [ref(await map('default', n))])
    return maps(n)
  },
  async 'an owner with a wrong name'(n) {
    await map(n, 'd', [ref(await map(n, 'o'), { name: 'other' })])
    return maps(n)
  },
  async 'an owner with a wrong kind'(n) {
    await map(n, 'd', [ref(await map(n, 'o'), { kind: 'Secret' })])
    return maps(n)
  },
  async 'an owner with a wrong apiVersion'(n) {
    await map(n, 'd', [ref(await map(n, 'o'), { apiVersion: 'apps/v1' })])
    await del(N(n, 'configmaps/o'))
    return maps(n)
  },
  async 'an owner in a namespace, of an object without one'(n) {
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterroles'
    await post(path, { metadata: { name: n, ownerReferences: [ref(await map(n, 'o'))] } })
    await del(N(n, 'configmaps/o'))
    await sleep(1500)
    return (await get(`${path}/${n}`)).$
  },
  async 'an owner without a namespace'(n) {
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterroles'
    await map(n, 'd', [ref(await post(path, { metadata: { name: n } }))])
    const before = await maps(n)
    await del(`${path}/${n}`)
    return [before, await maps(n)]
  },
  async 'a patch adds an owner that is gone'(n) {
    const owner = await map(n, 'o')
    await map(n, 'd')
    await del(N(n, 'configmaps/o'))
    await sleep(300)
    await merge(N(n, 'configmaps/d'), { metadata: { ownerReferences: [ref(owner)] } })
    return maps(n)
  },
  async 'an owner is created again'(n) {
    await map(n, 'd', [ref(await map(n, 'o'))])
    await del(N(n, 'configmaps/o'))
    await map(n, 'o')
    return maps(n)
  },
  async 'one of two owners is deleted'(n) {
    await map(n, 'd', [ref(await map(n, 'a')), ref(await map(n, 'b'))])
    await del(N(n, 'configmaps/a'))
    return maps(n)
  },
  async 'an owner waits for its finalizer'(n) {
    await map(n, 'd', [ref(await map(n, 'o', [], HOLD))])
    await del(N(n, 'configmaps/o'))
    return maps(n)
  },
  async 'foreground: a dependent that blocks'(n) {
    await map(n, 'd', [ref(await map(n, 'o'), BLOCKS)], HOLD)
    await del(N(n, 'configmaps/o'), FOREGROUND)
    return maps(n)
  },
  async 'foreground: a dependent that does not block'(n) {
    await map(n, 'd', [ref(await map(n, 'o'))], HOLD)
    await del(N(n, 'configmaps/o'), FOREGROUND)
    return maps(n)
  },
  async 'foreground: a dependent with another owner'(n) {
    await map(n, 'd', [ref(await map(n, 'a'), BLOCKS), ref(await map(n, 'b'))])
    await del(N(n, 'configmaps/a'), FOREGROUND)
    return maps(n)
  },
  async 'foreground: three levels'(n) {
    await map(n, 'c', [ref(await map(n, 'b', [ref(await map(n, 'a'), BLOCKS)]), BLOCKS)], HOLD)
    await sleep(300)
    await del(N(n, 'configmaps/a'), FOREGROUND)
    const before = await maps(n)
    await merge(N(n, 'configmaps/c'), { metadata: { finalizers: null } })
    return [before, await maps(n)]
  },
  async 'foreground: a dependent drops its reference'(n) {
    await map(n, 'd', [ref(await map(n, 'o'), BLOCKS)], HOLD)
    await del(N(n, 'configmaps/o'), FOREGROUND)
    await sleep(500)
    await merge(N(n, 'configmaps/d'), { metadata: { ownerReferences: null } })
    return maps(n)
  },
  async 'dependents are left behind'(n) {
    await map(n, 'd', [ref(await map(n, 'o'))])
    await sleep(300)
    await del(N(n, 'configmaps/o'), ORPHAN)
    return maps(n)
  },
  async 'a finalizer keeps a namespace'(n) {
    await map(n, 'd', [], HOLD)
    await map(n, 'e')
    await del(`/api/v1/namespaces/${n}`)
    return [await left(N(n, 'configmaps'), 8000), (await get(`/api/v1/namespaces/${n}`)).status.phase]
  },
  async 'a pod protects its claim'(n) {
    await post(N(n, 'persistentvolumeclaims'), claim('v'))
    await job(n, {}, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'v' } }] })
    await sleep(800)
    await del(N(n, 'persistentvolumeclaims/v'))
    return [await left(N(n, 'persistentvolumeclaims'), 500), await left(N(n, 'persistentvolumeclaims'), 4500)]
  },
  async 'a ReplicaSet adopts a pod'(n) {
    await post(N(n, 'pods'), { ...tpl(), metadata: { name: 'p', labels: { app: 'a' } } })
    await sleep(300)
    await running(n, 'ReplicaSet')
    return pods(n, 0)
  },
  async 'a pod loses the label of its Deployment'(n) {
    await running(n, 'Deployment')
    await merge(await firstPod(n), { metadata: { labels: { app: 'debug' } } })
    return pods(n)
  },
  async 'a pod of a Deployment is deleted'(n) {
    const path = await running(n, 'Deployment')
    await del(await firstPod(n))
    return [await pods(n), await reasonsOf(path)]
  },
  async 'a pod of a Deployment fails'(n) {
    await running(n, 'Deployment')
    await merge(`${await firstPod(n)}/status`, { status: { phase: 'Failed' } })
    return pods(n)
  },
  async 'a Deployment is created again over its pods'(n) {
    await del(await running(n, 'Deployment'), ORPHAN)
    await sleep(1500)
    const path = await running(n, 'Deployment')
    return [await left(A(n, 'replicasets'), 0), (await statusOf(path)).readyReplicas]
  },
  'status of a Deployment': async (n) => statusOf(await running(n, 'Deployment', { replicas: 2 })),
  async 'revisions of a Deployment'(n) {
    const path = await running(n, 'Deployment')
    const seen = []
    for (const name of ['i:2', 'i:1']) {
      await merge(path, image(name))
      await sleep(3000)
      const { annotations, generation } = (await get(path)).metadata
      seen.push([annotations, generation])
    }
    const { items } = await get(A(n, 'replicasets'))
    return [
      seen,
      items.map(({ metadata }) => metadata.annotations?.['deployment.kubernetes.io/revision']).sort(),
    ]
  },
  async 'revisionHistoryLimit of a Deployment'(n) {
    await merge(await running(n, 'Deployment', { revisionHistoryLimit: 0 }), image('i:2'))
    return left(A(n, 'replicasets'), 4000)
  },
  async 'a Deployment shrinks to zero'(n) {
    const path = await running(n, 'Deployment')
    await merge(path, { spec: { replicas: 0 } })
    const empty = await statusOf(path, 2000)
    return [Object.keys(empty), await reasonsOf(path)]
  },
  async 'a rollout that is stuck keeps the old pods'(n) {
    const path = await running(n, 'Deployment', { replicas: 2 })
    await merge(path, { spec: { template: { spec: { schedulingGates: [{ name: 'g' }] } } } })
    const { conditions: _, ...counts } = await statusOf(path, 2000)
    // The reason of `Progressing` varies in Kubernetes.
    return counts
  },
  'status of a ReplicaSet': async (n) => statusOf(await running(n, 'ReplicaSet')),
  'status of a StatefulSet': async (n) => statusOf(await running(n, 'StatefulSet', { replicas: 2 })),
  async 'a StatefulSet is created again over its pods'(n) {
    await del(await running(n, 'StatefulSet'), ORPHAN)
    await sleep(1500)
    const path = await running(n, 'StatefulSet')
    return [await pods(n, 0), (await statusOf(path)).readyReplicas]
  },
  async 'a StatefulSet shrinks'(n) {
    const path = await running(n, 'StatefulSet', { replicas: 3 })
    return orderDuring(n, () => merge(path, { spec: { replicas: 1 } }), 4000)
  },
  async 'a StatefulSet is updated'(n) {
    const path = await running(n, 'StatefulSet', { replicas: 2 })
    return orderDuring(n, () => merge(path, image('i:2')), 7000)
  },
  async 'a pod below the partition is deleted'(n) {
    const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 1 } }
    await merge(await running(n, 'StatefulSet', { replicas: 2, updateStrategy }), image('i:2'))
    await sleep(3500)
    await del(N(n, 'pods/w-0'))
    await sleep(3000)
    return (await get(N(n, 'pods'))).items.map(({ spec }) => spec.containers[0].image)
  },
  async 'a pod of a StatefulSet fails'(n) {
    await running(n, 'StatefulSet')
    await merge(N(n, 'pods/w-0/status'), { status: { phase: 'Failed' } })
    return (await statusOf(N(n, 'pods/w-0'), 3500)).phase
  },
  async 'a StatefulSet counts a pod that is ending'(n) {
    const path = await running(n, 'StatefulSet', { replicas: 2 })
    await merge(N(n, 'pods/w-1'), { metadata: { finalizers: HOLD } })
    await merge(path, { spec: { replicas: 1 } })
    return (await statusOf(path, 400)).replicas
  },
  async 'claims and labels of a StatefulSet'(n) {
    await running(n, 'StatefulSet', { serviceName: 's', volumeClaimTemplates: [claim('v')] })
    const { metadata, spec } = await get(N(n, 'pods/w-0'))
    const { labels, ownerReferences } = (await get(N(n, 'persistentvolumeclaims/v-w-0'))).metadata
    return plain([
      metadata.labels,
      metadata.generateName,
      spec.subdomain,
      spec.volumes,
      labels,
      ownerReferences,
    ])
  },
  'status of a running Job': async (n) => statusOf(await job(n, { completions: 9 }), 2400).then(Object.keys),
  'status of a finished Job': async (n) => statusOf(await job(n), 6500),
  'status of a suspended Job': async (n) => statusOf(await job(n, { suspend: true }), 1500),
  'a Job fails': async (n) =>
    reasonsOf(await job(n, { backoffLimit: 0 }, { activeDeadlineSeconds: 1 }), 6500),
  async 'a Job waits before it tries again'(n) {
    await job(n, {}, { activeDeadlineSeconds: 1 })
    return pods(n, 8000)
  },
  async 'the pod of a Job is deleted'(n) {
    const path = await job(n, { backoffLimit: 0 })
    await sleep(1600)
    await del(await firstPod(n))
    return reasonsOf(path, 5500)
  },
  async 'finished pods of a Job are deleted'(n) {
    const path = await job(n, { completions: 2 })
    while (!(await statusOf(path, 200)).succeeded);
    await del(N(n, 'pods?fieldSelector=status.phase=Succeeded'))
    const { succeeded } = await statusOf(path, 5000)
    return [succeeded, await pods(n, 0)]
  },
  async 'a Job without parallelism'(n) {
    const path = await job(n, { parallelism: 0 })
    return [await reasonsOf(path, 1500), await pods(n, 0)]
  },
  async 'a finished Job expires'(n) {
    await job(n, { ttlSecondsAfterFinished: 0 })
    return [await left(B(n, 'jobs'), 7000), await pods(n, 0)]
  },
  async 'the manifest replaces a running Deployment'(n) {
    const p = await running(n, 'Deployment')
    const r = await put(p, work('Deployment'))
    await sleep(800)
    const d = await get(p)
    return [
      r.metadata.generation,
      r.metadata.annotations,
      d.metadata.generation,
      d.metadata.annotations,
      d.status.observedGeneration,
    ]
  },
  async 'annotations of the sets of a Deployment'(n) {
    await post(A(n, 'deployments'), {
      ...work('Deployment'),
      metadata: { name: 'w', labels: { l: 'x' }, annotations: { 'kubernetes.io/change-cause': 'first' } },
    })
    await sleep(1000)
    const [{ metadata: m }] = (await get(A(n, 'replicasets'))).items
    return [Object.keys(m.labels), plain(m.annotations)]
  },
  async 'a Deployment whose pods are invalid'(n) {
    const t = tpl()
    t.spec.containers[0].image = 'i:1 '
    await post(A(n, 'deployments'), work('Deployment', { template: t }))
    return [(await reasonsOf(A(n, 'deployments/w'), 2000)).sort(), await pods(n, 0)]
  },
  async 'a StatefulSet with OnDelete'(n) {
    const p = await running(n, 'StatefulSet', { replicas: 2, updateStrategy: { type: 'OnDelete' } })
    await merge(p, image('i:2'))
    await sleep(600)
    await del(N(n, 'pods/w-0'))
    await sleep(3000)
    const s = (await get(p)).status
    await del(N(n, 'pods/w-1'))
    await sleep(3000)
    const t = (await get(p)).status
    return [s.updatedReplicas, s.currentReplicas, t.updatedReplicas, t.currentRevision === t.updateRevision]
  },
  async 'pods of a Job by label'(n) {
    await job(n, { completions: 3, parallelism: 2 })
    await sleep(700)
    const { items } = await get(N(n, 'pods?labelSelector=job-name=j'))
    return items.map((p) => [Object.keys(p.metadata.labels), p.metadata.finalizers])
  },
  async 'a Job with a queue of work'(n) {
    const p = await job(n, { parallelism: 2 })
    const { succeeded } = await statusOf(p, 6500)
    return [succeeded, await reasonsOf(p)]
  },
  async 'a Job is suspended and resumed'(n) {
    const p = await job(n)
    await sleep(1300)
    await merge(p, { spec: { suspend: true } })
    const s = await statusOf(p, 2500)
    await merge(p, { spec: { suspend: false } })
    return [s.active, s.failed, await reasonsOf(p, 6500)]
  },
  async 'a Job passes its deadline'(n) {
    const p = await job(n, { activeDeadlineSeconds: 2 }, { schedulingGates: [{ name: 'g' }] })
    return [await statusOf(p, 6000), await pods(n, 0)]
  },
  async 'a running Job is deleted'(n) {
    const p = await job(n)
    await sleep(1200)
    await del(p, { propagationPolicy: 'Background' })
    return pods(n)
  },
  async 'a leader labels its pod'(n) {
    await running(n, 'StatefulSet')
    const p = await get(N(n, 'pods/w-0'))
    p.metadata.labels.role = 'leader'
    const r = await put(N(n, 'pods/w-0'), p)
    return [
      r.$,
      r.metadata.generation,
      (await get(N(n, 'pods?labelSelector=role=leader&fieldSelector=status.phase=Running'))).items.length,
    ]
  },
}

let started
probes(Object.fromEntries(Object.entries(all).map(([name, run]) => [name, { run, seconds: 30 }])), {
  ...hooks,
  before: (name) => (started ??= startCluster()).then(() => hooks.before(name)),
})
