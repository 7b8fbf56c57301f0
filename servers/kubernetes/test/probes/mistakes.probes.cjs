// Common mistakes in manifests, and the details of deletions, watches and patches.
const { probes } = require('../../../../test/comparison/probes.cjs')
const {
  ask,
  post,
  put,
  get,
  del,
  merge,
  strat,
  jsonPatch,
  watch,
  sleep,
  N,
  A,
  L,
  DEFINITIONS,
  tpl,
  work,
  cm,
  plain,
  hooks,
} = require('./api.cjs')

const codes = (...answers) => answers.map(({ $ }) => $)
const G = (group, n, rest) => `/apis/${group}/namespaces/${n}/${rest}`
let count = 0
const each =
  (path, make, ...cases) =>
  async (n) => {
    const all = []
    for (const one of cases)
      all.push((await post(path(n), { metadata: { name: `o${count++}` }, ...make(one) })).$)
    return all
  }
const pods = (...cases) =>
  each(
    (n) => N(n, 'pods'),
    (more) => ({ spec: { ...tpl().spec, ...more } }),
    ...cases,
  )
const containers = (...cases) =>
  pods(
    ...cases.map((more) => ({ volumes: [{ name: 'v' }], containers: [{ name: 'c', image: 'i', ...more }] })),
  )
const specs = (group, plural, base, ...cases) =>
  each(
    (n) => (group === 'v1' ? N(n, plural) : G(group, n, plural)),
    (more) => ({ spec: { ...base, ...more } }),
    ...cases,
  )
const crd = (
  n,
  schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  version,
  more,
) => ({
  metadata: { name: `items.${n}.io` },
  spec: {
    group: `${n}.io`,
    scope: 'Namespaced',
    names: { plural: 'items', kind: 'Item' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema }, ...version }],
    ...more,
  },
})
const defined = async (n, ...rest) => {
  await post(DEFINITIONS, crd(n, ...rest))
  await sleep(2500)
  return G(`${n}.io/v1`, n, 'items')
}
const item = (n, more, meta) => ({
  apiVersion: `${n}.io/v1`,
  kind: 'Item',
  metadata: { name: 'o', ...meta },
  ...more,
})
const lease = (spec) => ({
  metadata: { name: 'l' },
  spec: { holderIdentity: 'a', leaseDurationSeconds: 15, renewTime: '2026-01-01T00:00:00.000000Z', ...spec },
})
const props = (properties) => ({ type: 'object', properties })
const ends = async (path, act) => {
  const t = Date.now()
  const w = watch(`${path}&resourceVersion=${(await get(path.split('?')[0])).metadata.resourceVersion}`, 9000)
  await sleep(500)
  await act()
  const e = await w
  return [e.map((x) => x.type), Date.now() - t < 8500]
}
const ingress = (path, host) => ({
  rules: [
    {
      host,
      http: {
        paths: [
          {
            path: '/',
            pathType: 'Prefix',
            backend: { service: { name: 's', port: { number: 80 } } },
            ...path,
          },
        ],
      },
    },
  ],
})
const cron = {
  schedule: '* * * * *',
  jobTemplate: { spec: { template: { spec: { ...tpl().spec, restartPolicy: 'Never' } } } },
}
const X = (n, rest = '') => G(`${n}.io/v1`, n, `apps${rest}`)
const app = (n, more, meta) => ({
  apiVersion: `${n}.io/v1`,
  kind: 'App',
  metadata: { name: 'a', ...meta },
  spec: { size: 1 },
  ...more,
})
const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      required: ['size'],
      properties: {
        size: { type: 'integer', minimum: 1 },
        mode: { type: 'string', enum: ['a', 'b'], default: 'a' },
        cpu: {
          anyOf: [{ type: 'integer' }, { type: 'string' }],
          pattern:
            '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
          'x-kubernetes-int-or-string': true,
        },
        env: { type: 'object', additionalProperties: { type: 'string' } },
      },
    },
    status: {
      type: 'object',
      properties: { ready: { type: 'boolean' }, observedGeneration: { type: 'integer', format: 'int64' } },
    },
    metadata: { type: 'object' },
    kind: { type: 'string' },
    apiVersion: { type: 'string' },
  },
}
async function define(n, more) {
  await post(DEFINITIONS, {
    metadata: { name: `apps.${n}.io` },
    spec: {
      group: `${n}.io`,
      scope: 'Namespaced',
      names: { plural: 'apps', kind: 'App', shortNames: ['ap'] },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: [{ name: 'Size', type: 'integer', jsonPath: '.spec.size' }],
          schema: { openAPIV3Schema: schema },
        },
      ],
      ...more,
    },
  })
  await sleep(2500)
}
const full = {
  metadata: { labels: { app: 'a' }, annotations: { 'checksum/config': 'x' } },
  spec: {
    serviceAccountName: 's',
    securityContext: { fsGroup: 1000, seccompProfile: { type: 'RuntimeDefault' } },
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          {
            weight: 100,
            podAffinityTerm: {
              topologyKey: 'kubernetes.io/hostname',
              labelSelector: { matchLabels: { app: 'a' } },
            },
          },
        ],
      },
    },
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway' }],
    initContainers: [
      { name: 'i', image: 'b', command: ['sh'] },
      { name: 'side', image: 'b', restartPolicy: 'Always', startupProbe: { grpc: { port: 9 } } },
    ],
    containers: [
      {
        name: 'c',
        image: 'r.io:5000/i@sha256:ab',
        ports: [{ name: 'http', containerPort: 80 }],
        env: [
          { name: 'E', value: '' },
          { name: 'P', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
          { name: 'M', valueFrom: { resourceFieldRef: { resource: 'limits.memory' } } },
        ],
        envFrom: [{ secretRef: { name: 's', optional: false } }],
        resources: { limits: { cpu: 0.5, memory: '0.5Gi', 'nvidia.com/gpu': '1' } },
        lifecycle: { preStop: { sleep: { seconds: 5 } } },
        livenessProbe: { httpGet: { port: 'http' }, initialDelaySeconds: 0 },
        securityContext: { runAsUser: 0, readOnlyRootFilesystem: false, capabilities: { drop: ['ALL'] } },
        volumeMounts: [{ name: 'p', mountPath: '/p', readOnly: false }],
      },
    ],
    volumes: [
      {
        name: 'p',
        projected: {
          sources: [
            { configMap: { name: 'c', items: [{ key: 'a', path: 'x/..a' }] } },
            { downwardAPI: { items: [{ path: 'l', fieldRef: { fieldPath: 'metadata.labels' } }] } },
          ],
        },
      },
      { name: 't', emptyDir: { sizeLimit: '1024Mi', medium: 'Memory' } },
    ],
  },
}

probes(
  {
    async 'a Lease with a strategy'(n) {
      return (await post(L(n, 'leases'), lease({ strategy: 'OldestEmulationVersion', preferredHolder: 'b' })))
        .spec
    },
    async 'a PUT with version 0'(n) {
      await post(N(n, 'configmaps'), cm('c'))
      await post(L(n, 'leases'), lease())
      return codes(
        await put(N(n, 'configmaps/c'), cm('c', { data: { a: 'b' } }, { resourceVersion: '0' })),
        await put(L(n, 'leases/l'), { ...lease(), metadata: { name: 'l', resourceVersion: '0' } }),
      )
    },
    async 'a watch on the path of one object'(n) {
      await post(N(n, 'configmaps'), cm('c'))
      return (await watch(N(n, 'configmaps/c?watch=true'), 1000)).map((e) => e.type ?? e.kind)
    },
    async 'a read of a future version'(n) {
      const r = await get(N(n, 'configmaps?resourceVersion=99999999'))
      return [r.$, r.reason, r.details]
    },
    async 'a bookmark before the end of a watch'(n) {
      const v = (await post(N(n, 'configmaps'), cm('b'))).metadata.resourceVersion
      const w = watch(
        N(n, 'configmaps?watch=true&allowWatchBookmarks=true&timeoutSeconds=5&resourceVersion=' + v),
        7000,
      )
      await sleep(300)
      await post(N(n, 'configmaps'), cm('c'))
      return [...new Set((await w).map((e) => e.type))]
    },
    async 'a watch ends when its definition is deleted'(n) {
      const p = await defined(n)
      await post(p, item(n))
      return ends(`${p}?watch=true`, () => del(`${DEFINITIONS}/items.${n}.io`))
    },
    async 'a watch ends when its definition changes'(n) {
      const p = await defined(n)
      await post(p, item(n))
      await sleep(1500)
      return ends(`${p}?watch=true`, () =>
        merge(`${DEFINITIONS}/items.${n}.io`, { spec: { names: { shortNames: ['it'] } } }),
      )
    },
    async 'an Event in the other group'(n) {
      await post(N(n, 'events'), {
        metadata: { name: 'e' },
        involvedObject: { kind: 'Pod', name: 'p', namespace: n },
        message: 'm',
        reason: 'R',
        count: 2,
      })
      const e = await get(G('events.k8s.io/v1', n, 'events/e'))
      return [e.apiVersion, e.note, e.regarding?.name, e.deprecatedCount]
    },
    async 'a new Event in the old group'(n) {
      await post(G('events.k8s.io/v1', n, 'events'), {
        metadata: { name: 'e' },
        regarding: { kind: 'Pod', name: 'p', namespace: n },
        note: 'm',
        reason: 'R',
        action: 'A',
        type: 'Normal',
        reportingController: 'a.io/c',
        reportingInstance: 'i',
        eventTime: '2026-01-01T00:00:00.000000Z',
      })
      return (await get(N(n, 'events?fieldSelector=involvedObject.name=p'))).items.map((e) => e.message)
    },
    async 'a second deletion with less time'(n) {
      await post(N(n, 'pods'), {
        metadata: { name: 'p', finalizers: ['a.io/x'] },
        spec: { ...tpl().spec, nodeName: 'x' },
      })
      await del(N(n, 'pods/p'))
      return (await del(N(n, 'pods/p'), { gracePeriodSeconds: 0 })).metadata.deletionGracePeriodSeconds
    },
    async 'a second deletion with another policy'(n) {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      await del(N(n, 'configmaps/c'))
      return (await del(N(n, 'configmaps/c'), { propagationPolicy: 'Foreground' })).metadata.finalizers
    },
    async 'a name that is being deleted'(n) {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      await del(N(n, 'configmaps/c'))
      return (await post(N(n, 'configmaps'), cm('c'))).message
    },
    async 'a deletion with orphanDependents false'(n) {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      return (await del(N(n, 'configmaps/c'), { orphanDependents: false })).$
    },
    async 'the cause for a closed namespace'(n) {
      await post(N(n, 'configmaps'), cm('h', {}, { finalizers: ['a.io/x'] }))
      await del(`/api/v1/namespaces/${n}`)
      await sleep(300)
      return (await post(N(n, 'configmaps'), cm('c'))).details.causes?.map((c) => c.reason)
    },
    async 'the same owner twice'(n) {
      const o = await post(N(n, 'configmaps'), cm('o'))
      const r = { apiVersion: 'v1', kind: 'ConfigMap', name: 'o', uid: o.metadata.uid }
      return (await post(N(n, 'configmaps'), cm('c', {}, { ownerReferences: [r, r] }))).metadata
        .ownerReferences.length
    },
    async 'JSON patches of lists'(n) {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x', 'a.io/y'] }))
      const p = (op, i) =>
        jsonPatch(N(n, 'configmaps/c?dryRun=All'), [
          { op, path: `/metadata/finalizers/${i}`, value: 'a.io/z' },
        ]).then((r) => r.metadata.finalizers ?? r.$)
      return [
        await p('add', 5),
        await p('remove', 2),
        await p('remove', -1),
        await p('replace', 2),
        await p('add', 2),
      ]
    },
    async 'a strategic patch of the selector of a budget'(n) {
      const p = G('policy/v1', n, 'poddisruptionbudgets')
      await post(p, { metadata: { name: 'b' }, spec: { selector: { matchLabels: { a: 'b' } } } })
      return (await strat(`${p}/b`, { spec: { selector: { matchLabels: { c: 'd' } } } })).spec.selector
    },
    async 'annotations through the status of a Deployment'(n) {
      await post(A(n, 'deployments'), work('Deployment'))
      const { metadata: m } = await merge(A(n, 'deployments/w/status'), {
        metadata: { labels: { a: 'b' }, annotations: { a: 'b' } },
      })
      return [m.labels, m.annotations?.a, m.generation]
    },
    async 'a scale with a stale version'(n) {
      await post(A(n, 'deployments'), work('Deployment'))
      const s = await get(A(n, 'deployments/w/scale'))
      await merge(A(n, 'deployments/w'), { spec: { replicas: 2 } })
      return codes(
        await put(A(n, 'deployments/w/scale'), s),
        await put(A(n, 'deployments/w/scale'), { spec: { replicas: 3 } }),
        await merge(A(n, 'deployments/w/scale'), { spec: { replicas: -1 } }),
      )
    },
    async 'a Service becomes a LoadBalancer and back'(n) {
      await post(N(n, 'services'), { metadata: { name: 's' }, spec: { ports: [{ port: 80 }] } })
      const a = await merge(N(n, 'services/s'), {
        spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' },
      })
      const b = await merge(N(n, 'services/s'), { spec: { type: 'ClusterIP' } })
      return [Object.keys(a.spec).sort(), Object.keys(b.spec ?? {}).sort()]
    },
    'invalid settings of Services': specs(
      'v1',
      'services',
      { ports: [{ port: 80 }] },
      { loadBalancerSourceRanges: ['10.0.0.0/8'] },
      { type: 'ExternalName', externalName: 'http://a.b' },
      { ipFamilyPolicy: 'RequireDualStack' },
      { internalTrafficPolicy: 'local' },
      { externalIPs: ['a'] },
    ),
    'fields of the downward API': containers(
      ...['metadata.name', 'status.podIp', 'metadata.labels', "metadata.labels['a']"].map((fieldPath) => ({
        env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath } } }],
      })),
    ),
    'paths of mounts': containers(
      ...['/a', '../a', 'a'].map((subPath) => ({ volumeMounts: [{ name: 'v', mountPath: '/v', subPath }] })),
    ),
    'an image with a space': containers({ image: 'i:1 ' }),
    'a GPU without a limit': containers({ resources: { requests: { 'nvidia.com/gpu': 1 } } }),
    'hooks of containers': containers(
      { lifecycle: { preStop: {} } },
      { lifecycle: { preStop: { exec: { command: [] } } } },
      { readinessProbe: { httpGet: { port: 80, scheme: 'http' } } },
      { readinessProbe: { httpGet: { path: '/' } } },
      { readinessProbe: { httpGet: { port: '80' } } },
    ),
    'security contexts': containers(
      { securityContext: { runAsUser: -1 } },
      { securityContext: { privileged: true, allowPrivilegeEscalation: false } },
      { securityContext: { seccompProfile: { type: 'runtime/default' } } },
    ),
    'a probe of an init container': pods({
      initContainers: [{ name: 'i', image: 'i', readinessProbe: { tcpSocket: { port: 1 } } }],
    }),
    affinities: pods(
      {
        affinity: {
          podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: {} }] },
        },
      },
      {
        affinity: {
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: { topologyKey: 'a' } }],
          },
        },
      },
      {
        affinity: {
          nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } },
        },
      },
      {
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchExpressions: [{ key: 'a', operator: 'Equals', values: ['b'] }] }],
            },
          },
        },
      },
      { topologySpreadConstraints: [{ topologyKey: 'a' }] },
    ),
    'a priority class that is missing': pods({ priorityClassName: 'high' }),
    'items of a volume': pods(
      { volumes: [{ name: 'v', configMap: { name: 'c', items: [{ key: 'a', path: '/etc/a' }] } }] },
      { volumes: [{ name: 'v', configMap: { name: 'c', items: [{ key: 'a' }] } }] },
    ),
    'invalid Ingresses': specs(
      'networking.k8s.io/v1',
      'ingresses',
      {},
      ingress(),
      ingress({ path: 'a' }),
      ingress({}, 'A_b'),
      ingress({ backend: { service: { name: 's' } } }),
      ingress({ backend: { serviceName: 's', servicePort: 80 } }),
    ),
    'invalid NetworkPolicies': specs(
      'networking.k8s.io/v1',
      'networkpolicies',
      {},
      { ingress: [{ from: [{ ipBlock: { cidr: '10.0.0.1' } }] }] },
      { policyTypes: ['ingress'] },
      { ingress: [{ from: [{}] }] },
    ),
    'invalid budgets': specs(
      'policy/v1',
      'poddisruptionbudgets',
      {},
      { minAvailable: '1' },
      { minAvailable: -1 },
      { maxUnavailable: '150%' },
    ),
    'invalid CronJobs': specs(
      'batch/v1',
      'cronjobs',
      cron,
      { schedule: '60 * * * *' },
      { schedule: '0 0 * * 7' },
      { schedule: '@often' },
      { timeZone: 'Berlin' },
      { schedule: '*/5 1-3 1,2 JAN MON-FRI' },
    ),
    'typed Secrets': each(
      (n) => N(n, 'secrets'),
      (x) => x,
      { type: 'kubernetes.io/basic-auth' },
      { type: 'kubernetes.io/dockerconfigjson', stringData: { '.dockerconfigjson': 'x' } },
      { type: 'kubernetes.io/service-account-token' },
    ),
    'subjects of bindings': each(
      () => '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings',
      (s) => ({ roleRef: { kind: 'ClusterRole', name: 'r' }, subjects: [s] }),
      { kind: 'ServiceAccount', name: 's' },
      { kind: 'ServiceAccount', name: 's', namespace: 'a', apiGroup: 'rbac.authorization.k8s.io' },
    ),
    'invalid volumes': each(
      () => '/api/v1/persistentvolumes',
      (spec) => ({ spec }),
      {},
      { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } },
    ),
    'invalid Endpoints': each(
      (n) => N(n, 'endpoints'),
      (s) => ({ subsets: [s] }),
      { addresses: [{ ip: 'db.example.com' }] },
      { ports: [{ port: 1 }] },
    ),
    async 'other built-in groups'() {
      const all = []
      for (const p of [
        'scheduling.k8s.io/v1/priorityclasses',
        'certificates.k8s.io/v1/certificatesigningrequests',
        'node.k8s.io/v1/runtimeclasses',
      ])
        all.push((await get(`/apis/${p}`)).kind)
      return all
    },
    'the version of the cluster': async () => (await get('/version')).minor,
    async 'odd selectors'(n) {
      const all = []
      for (const s of ['a=b,', ',a', 'a in ()', 'a=', 'a==b, c != d', 'a=undefined,b=[object Object]'])
        all.push((await get(N(n, `configmaps?labelSelector=${encodeURIComponent(s)}`))).$)
      return all
    },
    async 'a body as text'(n) {
      return (await ask('POST', N(n, 'configmaps'), cm('a'), 'text/plain;charset=UTF-8')).$
    },
    async 'custom: nulls in a merge patch'(n) {
      const p = await defined(n)
      await post(p, item(n, { spec: { a: null, b: [null] } }))
      return (await merge(`${p}/o`, { spec: { c: { d: null }, e: [{ f: null }] } })).spec
    },
    async 'invalid schemas'(n) {
      const all = []
      for (const [s, v, m] of [
        [{ type: 'string' }],
        [props({ metadata: props({ labels: { type: 'object' } }) })],
        [props({ a: { type: 'array', items: { type: 'object' }, 'x-kubernetes-list-type': 'map' } })],
        [props({ a: { type: 'string', pattern: '^(?!a)' } })],
        [props({ a: { type: 'string', required: true } })],
        [undefined, { additionalPrinterColumns: [{ name: 'A', type: 'string', JSONPath: '.a' }] }],
        [undefined, {}, { preserveUnknownFields: true }],
        [props({ a: { anyOf: [{ type: 'string' }, { type: 'object' }], type: 'string' } })],
      ])
        all.push((await post(`${DEFINITIONS}?dryRun=All`, crd(n, s, v, m))).$)
      return all
    },
    async 'a full template is stored'(n) {
      const r = await post(A(n, 'deployments'), work('Deployment', { template: full, paused: true }))
      return plain(r.spec ?? r)
    },
    async 'messages for an invalid custom resource'(n) {
      await define(n)
      const m = []
      for (const spec of [{}, { size: 0 }, { size: '1' }, { size: 1, mode: 'c' }, { size: 1, env: { a: 1 } }])
        m.push((await post(X(n), app(n, { spec }))).details.causes.map((c) => [c.reason, c.field]))
      return m
    },
    async 'discovery of a custom resource'(n) {
      await define(n)
      return plain(
        (await get(`/apis/${n}.io/v1`)).resources.map(({ storageVersionHash: _, verbs, ...r }) => ({
          ...r,
          verbs: verbs.sort(),
        })),
      )
    },
    async 'an Event is counted up'(n) {
      const e = await post(N(n, 'events'), {
        metadata: { generateName: 'a.' },
        involvedObject: { kind: 'App', name: 'a', namespace: n },
        reason: 'R',
        type: 'Normal',
        count: 1,
        firstTimestamp: '2026-01-01T00:00:00.123Z',
      })
      if (e.$ !== 201) return e.$
      const r = await strat(N(n, `events/${e.metadata.name}`), { count: 2 })
      return [Object.keys(r).sort(), r.firstTimestamp, r.eventTime]
    },
    async 'an account, a role and an autoscaler'(n) {
      const { metadata: _, ...a } = await post(N(n, 'serviceaccounts'), {
        metadata: { name: 's' },
        automountServiceAccountToken: false,
      })
      const h = await post(G('autoscaling/v2', n, 'horizontalpodautoscalers'), {
        metadata: { name: 'h' },
        spec: {
          maxReplicas: 3,
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'w' },
          behavior: { scaleDown: { stabilizationWindowSeconds: 60 } },
        },
      })
      return plain([a, h.spec])
    },
    async 'an Ingress and a policy'(n) {
      const a = await post(G('networking.k8s.io/v1', n, 'ingresses'), {
        metadata: { name: 'i' },
        spec: {
          tls: [{ hosts: ['*.a.io'] }],
          rules: [
            {
              host: '*.a.io',
              http: {
                paths: [
                  {
                    pathType: 'ImplementationSpecific',
                    backend: { service: { name: 's', port: { name: 'http' } } },
                  },
                ],
              },
            },
          ],
        },
      })
      const b = await post(G('networking.k8s.io/v1', n, 'networkpolicies'), {
        metadata: { name: 'p' },
        spec: { podSelector: {}, egress: [{ to: [{ namespaceSelector: {} }], ports: [{ port: 53 }] }] },
      })
      return plain([a.spec, a.status, b.spec])
    },
    async 'a volume with its claim'(n) {
      const v = await post('/api/v1/persistentvolumes?dryRun=All', {
        metadata: { name: n },
        spec: {
          accessModes: ['ReadWriteOnce'],
          capacity: { storage: '1Gi' },
          storageClassName: 'a',
          hostPath: { path: '/a' },
        },
      })
      return plain([v.metadata.finalizers, v.spec])
    },
  },
  hooks,
)
