// Common manifests, and what becomes of them.
const { probes } = require('../../../../test/comparison/probes.cjs')
const { post, get, del, merge, strat, sleep, N, A, B, tpl, work, cm, plain, hooks } = require('./api.cjs')
const { startCluster } = require('./cluster.cjs')

const why = ({ $, details }) => [$, details?.causes?.map(({ field }) => field)]
const named = (name, more) => ({ metadata: { name }, ...more })
const pod = (name, more) => named(name, { spec: { ...tpl().spec, ...more } })
const image = (name) => ({ spec: { template: { spec: { containers: [{ name: 'c', image: name }] } } } })
const job = (name, more, labels) =>
  named(name, {
    spec: {
      suspend: true,
      template: { metadata: { labels }, spec: { ...tpl().spec, restartPolicy: 'Never' } },
      ...more,
    },
  })
const CLASSES = '/apis/scheduling.k8s.io/v1/priorityclasses'
const CLAIM = named('v', {
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
})

const all = {
  async 'keys in the causes of an error'(n) {
    return [
      await post(N(n, 'configmaps'), cm('a', { data: { 'conf/a': 'x' } })),
      await post(N(n, 'secrets'), named('a', { type: 'kubernetes.io/tls' })),
    ].map(why)
  },
  async 'messages that operators look for'(n) {
    await post(A(n, 'statefulsets'), work('StatefulSet', { replicas: 0 }))
    await post(N(n, 'services'), named('s', { spec: { ports: [{ port: 80 }] } }))
    return [
      await merge(A(n, 'statefulsets/w'), { spec: { serviceName: 'b' } }),
      await merge(N(n, 'services/s'), { spec: { clusterIP: 'None' } }),
    ].map(({ message }) => message)
  },
  async 'defaults of limits'(n) {
    const limit = {
      type: 'Container',
      min: { cpu: '1', 'ephemeral-storage': '1Gi' },
      max: { cpu: '2' },
      default: { memory: '1Gi' },
    }
    return plain((await post(N(n, 'limitranges'), named('l', { spec: { limits: [limit] } }))).spec)
  },
  async 'priorities of pods'(n) {
    await post(CLASSES, named(n, { value: 1000, globalDefault: true }))
    await sleep(300)
    const made = []
    for (const priorityClassName of [n, 'system-node-critical', undefined])
      made.push((await post(N(n, 'pods'), pod(`p${made.length}`, { priorityClassName }))).spec)
    await del(`${CLASSES}/${n}`)
    await sleep(300)
    return [
      made.map((spec) => [spec.priorityClassName, spec.priority, spec.preemptionPolicy]),
      (await merge(N(n, 'pods/p0'), { metadata: { labels: { a: 'b' } } })).$,
    ]
  },
  async 'the order of fields in roles'(n) {
    const path = `/apis/rbac.authorization.k8s.io/v1/namespaces/${n}`
    const rules = [{ apiGroups: [''], resources: ['pods'], resourceNames: ['p'], verbs: ['get'] }]
    const binding = named('b', {
      roleRef: { kind: 'Role', name: 'r' },
      subjects: [{ kind: 'Group', name: 'g' }],
    })
    return [
      (await post(`${path}/roles`, named('r', { rules }))).rules,
      (await post(`${path}/rolebindings`, binding)).subjects,
    ]
  },
  async 'Jobs with their own selectors'(n) {
    const { spec } = await post(B(n, 'jobs'), job('a'))
    const selector = { matchLabels: { app: 'a' } }
    return [
      await post(B(n, 'jobs'), named('b', { spec })),
      await post(B(n, 'jobs'), job('c', { selector }, { app: 'a' })),
      await post(B(n, 'jobs'), job('d', { selector, manualSelector: true }, { app: 'a' })),
      await post(B(n, 'jobs'), job('e', {}, { 'job-name': 'e' })),
      await post(B(n, 'jobs'), job('f', {}, { 'job-name': 'backup' })),
    ].map(({ $ }) => $)
  },
  async 'unusual but valid manifests'(n) {
    const from = [{ namespaceSelector: {} }, { podSelector: {} }]
    return [
      await post(
        N(n, 'secrets'),
        named('s', { type: 'kubernetes.io/basic-auth', stringData: { username: '' } }),
      ),
      await post(
        N(n, 'services'),
        named('s', { spec: { clusterIP: 'None', ipFamilyPolicy: 'RequireDualStack' } }),
      ),
      await post(
        `/apis/networking.k8s.io/v1/namespaces/${n}/networkpolicies`,
        named('p', { spec: { podSelector: {}, ingress: [{ from }] } }),
      ),
    ].map(({ $ }) => $)
  },
  async 'the cost of deleting a pod'(n) {
    await post(A(n, 'deployments'), work('Deployment', { replicas: 3 }))
    await sleep(3000)
    const names = async () => (await get(N(n, 'pods'))).items.map(({ metadata }) => metadata.name)
    const [, dear] = await names()
    await merge(N(n, `pods/${dear}`), {
      metadata: { annotations: { 'controller.kubernetes.io/pod-deletion-cost': '9' } },
    })
    await sleep(300)
    await merge(A(n, 'deployments/w'), { spec: { replicas: 1 } })
    await sleep(2000)
    return (await names()).map((name) => name === dear)
  },
  async 'a StatefulSet is rolled back'(n) {
    await post(A(n, 'statefulsets'), work('StatefulSet', { replicas: 0 }))
    for (const name of ['i:2', 'i:1']) await sleep(500).then(() => strat(A(n, 'statefulsets/w'), image(name)))
    await sleep(500)
    return (await get(A(n, 'controllerrevisions'))).items.map(({ revision }) => revision).sort()
  },
  async 'a waiting pod of a StatefulSet loses its claim'(n) {
    const template = { ...tpl(), spec: { ...tpl().spec, schedulingGates: [{ name: 'g' }] } }
    await post(A(n, 'statefulsets'), work('StatefulSet', { template, volumeClaimTemplates: [CLAIM] }))
    await sleep(1000)
    const path = N(n, 'persistentvolumeclaims/v-w-0')
    await del(path)
    await sleep(1000)
    const { $ } = await get(path)
    await merge(N(n, 'pods/w-0'), { metadata: { labels: { seen: 'yes' } } })
    await sleep(1000)
    return [$, (await get(path)).$]
  },
}

let started
probes(Object.fromEntries(Object.entries(all).map(([name, run]) => [name, { run, seconds: 30 }])), {
  ...hooks,
  before: (name) => (started ??= startCluster()).then(() => hooks.before(name)),
})
