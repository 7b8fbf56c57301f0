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
  B,
  L,
  DEFINITIONS,
  tpl,
  work,
  cm,
  hooks,
} = require('./api.cjs')

const VARYING =
  /^(uid|resourceVersion|creationTimestamp|managedFields|namespace|clusterIPs?|nodePort|healthCheckNodePort|lastTransitionTime|.*controller-uid)$/
const sorted = (value) =>
  Array.isArray(value)
    ? value.map(sorted)
    : typeof value !== 'object' || value === null
      ? value
      : Object.fromEntries(
          Object.entries(value)
            .filter(([key]) => key !== 'managedFields')
            .sort(([a], [b]) => (a < b ? -1 : 1))
            .map(([key, one]) => [key, VARYING.test(key) && one !== 'None' ? typeof one : sorted(one)]),
        )
/** Returns an object without the values that differ in each cluster, or the code of an error. */
const whole = (answer) => (answer.$ < 300 ? sorted(answer) : answer.$)
/** Sends a request for each item in turn, and returns the status codes. */
async function codes(items, send) {
  const found = []
  for (const [i, item] of items.entries()) found.push((await send(item, `o${i}`)).$)
  return found
}
const named = (spec, name = 'o') => ({ metadata: { name }, spec })
const creates = (path, specs) => codes(specs, (spec, name) => post(path, named(spec, name)))
/** Applies each merge patch to a new object. */
const changes = (path, object, patches) =>
  codes(patches, async (patch, name) => {
    await post(path, { ...object, metadata: { name } })
    return merge(`${path}/${name}`, patch)
  })
const pod = (container, more) => ({ containers: [{ name: 'c', image: 'i:1', ...container }], ...more })
const job = (more) => ({ template: { spec: pod({}, { restartPolicy: 'Never' }) }, ...more })
const claim = (storage = '1Gi') => ({ accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } })
const deployment = (more) => work('Deployment', more).spec
const ports = [{ port: 80 }]
const rich = pod(
  {
    image: 'i',
    ports: [{ containerPort: 80, hostPort: 0 }],
    args: [],
    tty: false,
    env: [
      { name: 'A', value: '' },
      { name: 'B', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    ],
    readinessProbe: { httpGet: { port: 80 }, initialDelaySeconds: 0 },
    livenessProbe: { grpc: { port: 81 } },
    volumeMounts: [{ name: 's', mountPath: '/s', readOnly: false }],
    securityContext: { privileged: false, runAsUser: 0 },
    resources: { limits: { cpu: 1, memory: '0.5Gi' } },
    misspelt: 1,
  },
  {
    serviceAccountName: 'sa',
    hostNetwork: false,
    nodeSelector: {},
    volumes: [
      { name: 's', secret: { secretName: 's' } },
      { name: 'm', configMap: { name: 'm' } },
      { name: 'e' },
      { name: 'h', hostPath: { path: '/h' } },
      { name: 'p', projected: { sources: [{ serviceAccountToken: { path: 't' } }] } },
    ],
  },
)
const object = (properties, more) => ({ type: 'object', properties, ...more })
const schema = object({
  spec: object({
    size: { type: 'integer', minimum: 1, maximum: 9, default: 1 },
    mode: { type: 'string', enum: ['a', 'b'] },
    name: { type: 'string', pattern: '^[a-z]+$', maxLength: 5 },
    backup: object({ keep: { type: 'integer', default: 7 } }, { default: {} }),
    users: {
      type: 'array',
      items: object({ id: { type: 'string' }, role: { type: 'string', default: 'r' } }, { required: ['id'] }),
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['id'],
    },
    tags: { type: 'object', additionalProperties: { type: 'string' } },
    free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    port: { 'x-kubernetes-int-or-string': true },
    at: { type: 'string', format: 'date-time' },
    maybe: { type: 'string', nullable: true },
  }),
  status: object({ phase: { type: 'string' }, size: { type: 'integer' } }),
})
const version = (name, more) => ({
  name,
  served: true,
  storage: name === 'v1',
  schema: { openAPIV3Schema: schema },
  subresources: { status: {}, scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' } },
  selectableFields: [{ jsonPath: '.spec.mode' }],
  ...more,
})
const definition = (group, more) => ({
  metadata: { name: `dbs.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { plural: 'dbs', kind: 'Db' },
    versions: [version('v1'), version('v2'), version('v3', { served: false })],
    ...more,
  },
})
const D = (namespace, rest = '', v = 'v1') => `/apis/shop.io/${v}/namespaces/${namespace}/dbs${rest}`
const db = (spec, name = 'o') => ({ apiVersion: 'shop.io/v1', kind: 'Db', ...named(spec, name) })
const patchedPod = async (
  n,
  spec,
  container = {
    env: [
      { name: 'A', value: '1' },
      { name: 'B', value: '2' },
    ],
    ports: [{ name: 'p', containerPort: 80 }],
  },
) => {
  await post(
    A(n, 'deployments'),
    work('Deployment', { template: { ...tpl(), spec: pod(container, { tolerations: [{ key: 'a' }] }) } }),
  )
  return sorted((await strat(A(n, 'deployments/w'), { spec: { template: { spec } } })).spec.template.spec)
}

probes(
  {
    'defaults of a Deployment': async (n) =>
      whole(
        await post(
          A(n, 'deployments'),
          work('Deployment', { paused: false, minReadySeconds: 0, template: { ...tpl(), spec: rich } }),
        ),
      ),
    'defaults of a StatefulSet': async (n) =>
      whole(
        await post(A(n, 'statefulsets'), work('StatefulSet', { volumeClaimTemplates: [named(claim())] })),
      ),
    'defaults of a DaemonSet': async (n) => whole(await post(A(n, 'daemonsets'), work('DaemonSet'))),
    'defaults of a Pod': async (n) => whole(await post(N(n, 'pods'), named(rich))),
    'defaults of a Job': async (n) => whole(await post(B(n, 'jobs'), named(job()))),
    'defaults of a CronJob': async (n) =>
      whole(await post(B(n, 'cronjobs'), named({ schedule: '* * * * *', jobTemplate: { spec: job() } }))),
    'defaults of a Service': async (n) =>
      whole(await post(N(n, 'services'), named({ ports, selector: { a: 'b' } }))),
    'defaults of a headless Service': async (n) =>
      whole(await post(N(n, 'services'), named({ clusterIP: 'None', selector: { a: 'b' } }))),
    'defaults of a LoadBalancer': async (n) =>
      whole(
        await post(N(n, 'services'), named({ ports, type: 'LoadBalancer', sessionAffinity: 'ClientIP' })),
      ),
    'defaults of an ExternalName': async (n) =>
      whole(await post(N(n, 'services'), named({ type: 'ExternalName', externalName: 'a.example' }))),
    'defaults of a claim': async (n) =>
      whole(await post(N(n, 'persistentvolumeclaims'), named({ ...claim('1024Mi'), storageClassName: '' }))),
    'defaults of a Secret': async (n) =>
      whole(
        await post(N(n, 'secrets'), {
          metadata: { name: 'o' },
          data: { a: 'YQ==', b: 'YQ==' },
          stringData: { b: 'ü' },
        }),
      ),
    'defaults of a Namespace': async () =>
      whole(await post('/api/v1/namespaces', { metadata: { name: 'plain' } })),
    'defaults of a RoleBinding': async (n) =>
      whole(
        await post(`/apis/rbac.authorization.k8s.io/v1/namespaces/${n}/rolebindings`, {
          metadata: { name: 'A:b' },
          roleRef: { kind: 'Role', name: 'r' },
          subjects: [{ kind: 'User', name: 'u' }],
        }),
      ),
    'times of a Lease': async (n) =>
      whole(
        await post(
          L(n, 'leases'),
          named({ holderIdentity: '', leaseTransitions: 0, renewTime: '2025-01-01T01:00:00.123000+01:00' }),
        ),
      ),
    'order of fields': async (n) =>
      (
        await post(
          N(n, 'services'),
          named({ ports: [{ port: 80, name: 'a' }], selector: { b: '1', a: '2' } }),
        )
      ).spec.ports,
    quantities: async (n) =>
      (
        await post(
          N(n, 'resourcequotas'),
          named({
            hard: Object.fromEntries(
              [
                '1000m',
                '1.5',
                '1.5Gi',
                '1000M',
                '2048Ki',
                '1e3',
                '0.1',
                '1000',
                '100Mi',
                '0.0',
                '1000Ki',
                '1500k',
                0.25,
              ]
                .map((one, i) => [`requests.example.com/r${i}`, one])
                .map(([, one], i) => [`hugepages-${i + 10}Mi`, one]),
            ),
          }),
        )
      ).spec.hard,
    'wrong types': (n) =>
      creates(A(n, 'deployments'), [
        deployment({ replicas: '2' }),
        deployment({ replicas: 1.5 }),
        deployment({ paused: 'true' }),
        deployment({ template: [] }),
        deployment({ replicas: null }),
      ]),
    'invalid containers': (n) =>
      creates(N(n, 'pods'), [
        { containers: [] },
        ...[
          { name: 'A_b' },
          { image: '' },
          { env: [{ name: 'A', value: 1 }] },
          { env: [{ value: 'x' }] },
          { ports: [{ containerPort: 70000 }] },
          { ports: [{ containerPort: 80, name: 'a-very-long-port-name' }] },
          { volumeMounts: [{ name: 'x', mountPath: '/x' }] },
          { resources: { limits: { memory: '1GB' } } },
          { resources: { limits: { cpu: 1 }, requests: { cpu: 2 } } },
          { imagePullPolicy: 'always' },
          { readinessProbe: {} },
          { readinessProbe: { tcpSocket: { port: '80' } } },
        ].map((one) => pod(one)),
        pod({}, { initContainers: pod().containers }),
      ]),
    'invalid Deployments': (n) =>
      creates(
        A(n, 'deployments'),
        [
          { replicas: -1 },
          { selector: undefined },
          { selector: {} },
          { template: { ...tpl(), spec: pod({}, { restartPolicy: 'Never' }) } },
          { strategy: { type: 'Recreate', rollingUpdate: {} } },
          { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 0 } } },
          { template: tpl({ app: 'a', b: 'a b' }) },
        ].map(deployment),
      ),
    'invalid Jobs': async (n) => [
      ...(await creates(B(n, 'jobs'), [
        { template: tpl() },
        job({ selector: { matchLabels: { a: 'b' } } }),
        job({ backoffLimit: -1 }),
      ])),
      (await post(B(n, 'jobs'), named(job(), 'j'.repeat(64)))).$,
    ],
    'invalid Services': async (n) => [
      ...(await creates(N(n, 'services'), [
        {},
        { ports: [{ port: 80 }, { port: 81 }] },
        { ports: [{ port: 0 }] },
        { ports, type: 'Other' },
        { ports: [{ port: 80, nodePort: 30001 }] },
        { type: 'NodePort', ports: [{ port: 80, nodePort: 80 }] },
        { ports, clusterIP: '10.96.0.77' },
        { ports, clusterIP: '10.96.0.77' },
      ])),
      (await post(N(n, 'services'), named({ ports }, '1a'))).$,
    ],
    'invalid Secrets': (n) =>
      codes(
        [
          { data: { a: 'not base64' } },
          { stringData: { 'a b': '' } },
          { type: 'kubernetes.io/tls' },
          { stringData: { a: 1 } },
        ],
        (one, name) => post(N(n, 'secrets'), { metadata: { name }, ...one }),
      ),
    'invalid claims': (n) =>
      creates(N(n, 'persistentvolumeclaims'), [
        { accessModes: ['ReadWriteOnce'] },
        { ...claim(), accessModes: ['RWO'] },
        claim('0'),
      ]),
    'a claim with an empty spec': (n) => creates(N(n, 'persistentvolumeclaims'), [{}]),
    'invalid metadata': (n) =>
      codes(
        [
          { name: 'a:b' },
          { name: 'a..b' },
          { labels: { 'a/b/c': '' } },
          { labels: { a: true } },
          { annotations: { a: 'x'.repeat(270_000) } },
          { finalizers: ['plain'] },
          { name: '', generateName: 'g-' },
          { namespace: '' },
          {
            ownerReferences: ['a', 'b'].map((uid) => ({
              apiVersion: 'v1',
              kind: 'Pod',
              name: uid,
              uid,
              controller: true,
            })),
          },
        ],
        (meta, name) => post(N(n, 'configmaps'), cm(name, {}, meta)),
      ),
    'fields of an error': async (n) => {
      const { reason, details } = await post(A(n, 'deployments'), work('Deployment', { replicas: -1 }))
      return [reason, sorted(details)]
    },
    'messages of common errors': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return [
        whole({ ...(await get(A(n, 'deployments/x'))), $: 0 }),
        whole({ ...(await post(A(n, 'deployments'), work('Deployment'))), $: 0 }),
      ]
    },
    'wrong bodies': async (n) => {
      await post(N(n, 'configmaps'), cm('c'))
      return [
        await post(N(n, 'configmaps'), '{'),
        await post(N(n, 'secrets'), cm('c')),
        await put(N(n, 'configmaps/c'), cm('d')),
        await merge(N(n, 'configmaps/c'), { metadata: { name: 'd' } }),
        await merge(N(n, 'configmaps/c'), []),
        await jsonPatch(N(n, 'configmaps/c'), {}),
        await post(A(n, 'deployments'), { ...work('Deployment'), apiVersion: 'v1' }),
      ].map(({ $ }) => $)
    },
    'changes of a Pod': (n) =>
      changes(N(n, 'pods'), named(pod({}, { nodeName: 'n' })), [
        { spec: pod({ image: 'i:2' }) },
        { spec: pod({ args: ['a'] }) },
        { spec: { restartPolicy: 'Never' } },
        { spec: { activeDeadlineSeconds: 99 } },
      ]),
    'changes of a StatefulSet': (n) =>
      changes(
        A(n, 'statefulsets'),
        work('StatefulSet'),
        [
          { serviceName: 'x' },
          { podManagementPolicy: 'Parallel' },
          { replicas: 0 },
          { minReadySeconds: 1 },
        ].map((spec) => ({ spec })),
      ),
    'changes of a Job': (n) =>
      changes(
        B(n, 'jobs'),
        named(job()),
        [{ completions: 2 }, { parallelism: 2 }, { suspend: true }].map((spec) => ({ spec })),
      ),
    'changes of a Secret': (n) =>
      changes(N(n, 'secrets'), { immutable: true }, [
        { type: 'x' },
        { immutable: false },
        { stringData: { a: '' } },
        { metadata: { labels: { a: 'b' } } },
      ]),
    'changes of a claim': (n) =>
      changes(
        N(n, 'persistentvolumeclaims'),
        named(claim()),
        [{ storageClassName: 'x', accessModes: ['ReadWriteMany'] }, claim('1Mi')].map((spec) => ({ spec })),
      ),
    'a Service keeps its address': async (n) => {
      const { spec } = await post(N(n, 'services'), named({ ports, type: 'NodePort' }))
      const next = (await put(N(n, 'services/o'), named({ ports, type: 'NodePort' }))).spec
      return [
        next.clusterIP === spec.clusterIP,
        next.ports[0].nodePort === spec.ports[0].nodePort,
        (await merge(N(n, 'services/o'), { spec: { clusterIP: '10.96.0.99' } })).$,
        whole(await merge(N(n, 'services/o'), { spec: { type: 'ClusterIP' } })),
      ]
    },
    'the same manifest again changes nothing': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return (await put(A(n, 'deployments/w'), work('Deployment'))).metadata.generation
    },
    'annotations count for the generation of a Deployment': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return (await merge(A(n, 'deployments/w'), { metadata: { annotations: { a: 'b' } } })).metadata
        .generation
    },
    'PUT creates some kinds': async (n) =>
      [
        await put(L(n, 'leases/o'), named({})),
        await put(N(n, 'services/o'), named({ ports })),
        await put(N(n, 'secrets/o'), named()),
      ].map(({ $ }) => $),
    'strategic: order and ports': (n) =>
      patchedPod(n, {
        containers: [{ name: 'c', env: [{ name: 'C', value: '3' }], ports: [{ containerPort: 81 }] }],
        tolerations: [{ key: 'b' }],
      }),
    'strategic: delete an item': (n) =>
      patchedPod(n, { containers: [{ name: 'c', env: [{ name: 'A', $patch: 'delete' }] }] }),
    'strategic: replace a list': (n) =>
      patchedPod(n, { containers: [{ name: 'd', image: 'x' }, { $patch: 'replace' }] }),
    'strategic: set the order': (n) =>
      patchedPod(n, {
        containers: [
          {
            name: 'c',
            '$setElementOrder/env': [{ name: 'B' }, { name: 'C' }, { name: 'A' }],
            env: [{ name: 'C' }],
          },
        ],
      }),
    'strategic: remove a finalizer': async (n) => {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x', 'a.io/y'] }))
      return (
        await strat(N(n, 'configmaps/c'), { metadata: { '$deleteFromPrimitiveList/finalizers': ['a.io/x'] } })
      ).metadata.finalizers
    },
    'strategic: retain keys': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return [
        (await strat(A(n, 'deployments/w'), { spec: { strategy: { type: 'Recreate' } } })).$,
        (
          await strat(A(n, 'deployments/w'), {
            spec: { strategy: { $retainKeys: ['type'], type: 'Recreate' } },
          })
        ).spec.strategy,
        (
          await strat(A(n, 'deployments/w'), {
            spec: { template: { spec: { containers: [{ image: 'x' }] } } },
          })
        ).$,
      ]
    },
    'JSON patches of missing fields': async (n) => {
      await post(N(n, 'configmaps'), cm('c', { data: { a: '1' } }, { labels: {} }))
      return codes(
        [
          ['add', '/metadata/labels/a'],
          ['remove', '/data/x'],
          ['replace', '/data/x'],
          ['other', '/data/a'],
        ],
        ([op, path]) => jsonPatch(N(n, 'configmaps/c'), [{ op, path, value: 'v' }]),
      )
    },
    'server-side apply': async (n) =>
      (await ask('PATCH', N(n, 'configmaps/c?fieldManager=m'), cm('c'), 'application/apply-patch+yaml')).$,
    'dry runs': async (n) => {
      const C = N(n, 'configmaps')
      await post(C, cm('c'))
      return [
        (await post(`${C}?dryRun=All`, cm('d'))).$,
        (await merge(`${C}/c?dryRun=All`, { data: { a: '1' } })).data,
        (await del(`${C}/c?dryRun=All`)).$,
        (await post(`${C}?dryRun=true`, cm('d'))).$,
        (await get(C)).items.map(({ metadata, data }) => [metadata.name, data]),
      ]
    },
    fieldValidation: (n) =>
      codes(['Strict', 'Warn', 'Ignore', 'x'], (mode, name) =>
        post(N(n, `configmaps?fieldValidation=${mode}`), cm(name, { date: {} })),
      ),
    'parameters of lists': (n) =>
      codes(
        [
          'fieldSelector=status.phase%3DRunning',
          'fieldSelector=spec.priority%3D1',
          'continue=x',
          'limit=x',
          'resourceVersionMatch=Exact',
          'labelSelector=a%3Db%20c',
          'labelSelector=a%3D%2F',
          'labelSelector=a%3E1',
          'pretty=true',
          'sendInitialEvents=true',
        ],
        (query) => get(N(n, `pods?${query}`)),
      ),
    'pages with a selector': async (n) => {
      for (const x of 'abc') await post(N(n, 'configmaps'), cm(x, {}, { labels: { a: 'b' } }))
      return [
        (await get(N(n, 'configmaps?limit=1'))).metadata.remainingItemCount,
        (await get(N(n, 'configmaps?limit=1&labelSelector=a'))).metadata.remainingItemCount,
      ]
    },
    'list at an exact version': async (n) => {
      const { metadata } = await post(N(n, 'configmaps'), cm('a'))
      await post(N(n, 'configmaps'), cm('b'))
      return (
        await get(N(n, `configmaps?resourceVersionMatch=Exact&resourceVersion=${metadata.resourceVersion}`))
      ).items.length
    },
    'watch=1 begins with the present objects': async (n) => {
      await post(N(n, 'configmaps'), cm('a'))
      return (await watch(N(n, 'configmaps?watch=1'), 1500)).map(({ type }) => type)
    },
    'unknown paths': async (n) => {
      await post(N(n, 'configmaps'), cm('c'))
      return codes(
        [
          N(n, 'configmap'),
          A(n, 'pods'),
          N(n, 'configmaps/c/status'),
          N(n, 'configmaps/c/scale'),
          N(n, 'nodes'),
          '/api/v1/configmaps/c',
          `/apis/apps/v1beta1/namespaces/${n}/deployments`,
          `/api/v1/namespaces/${n}/status`,
          '/healthz',
          '/apis/apps',
        ],
        (path) => get(path),
      )
    },
    logs: async (n) => {
      await post(N(n, 'pods'), named(pod()))
      return (await get(N(n, 'pods/o/log'))).$
    },
    tables: async (n) =>
      (
        await ask('GET', N(n, 'pods'), undefined, undefined, {
          accept: 'application/json;as=Table;v=v1;g=meta.k8s.io',
        })
      ).kind,
    'options of deletions': async (n) =>
      codes(
        [
          { propagationPolicy: 'foreground' },
          { orphanDependents: true },
          { orphanDependents: true, propagationPolicy: 'Orphan' },
        ],
        async (options, name) => {
          await post(N(n, 'configmaps'), cm(name))
          return del(N(n, `configmaps/${name}`), options)
        },
      ),
    'answers of deletions': async (n) => {
      await post(N(n, 'services'), named({ ports }))
      await post(A(n, 'deployments'), work('Deployment'))
      return [
        (await del(N(n, 'services/o'))).kind,
        whole(await del(A(n, 'deployments/w'))),
        (await del(`/api/v1/namespaces/${n}`)).status,
        (await del('/api/v1/namespaces/default')).$,
      ]
    },
    'a definition': async () => {
      await post(DEFINITIONS, definition('shop.io'))
      await sleep(3000)
      const { spec, status } = await get(`${DEFINITIONS}/dbs.shop.io`)
      return sorted([spec.names, spec.conversion, status])
    },
    'invalid definitions': () =>
      codes(
        [
          { ...definition('a.io'), metadata: { name: 'x.a.io' } },
          definition('b.io', { versions: [version('v2')] }),
          definition('c.io', { versions: [{ name: 'v1', served: true, storage: true }] }),
          definition('d.io', { scope: 'x' }),
          definition('e.io', {
            versions: [
              { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: object({ spec: {} }) } },
            ],
          }),
        ],
        (one) => post(DEFINITIONS, one),
      ),
    'rules in a definition': async () =>
      (
        await post(
          DEFINITIONS,
          definition('f.io', {
            versions: [
              version('v1', {
                schema: {
                  openAPIV3Schema: { ...schema, 'x-kubernetes-validations': [{ rule: 'has(self.spec)' }] },
                },
              }),
            ],
          }),
        )
      ).$ &&
      (await sleep(3000),
      await post('/apis/f.io/v1/namespaces/default/dbs', { ...db(), apiVersion: 'f.io/v1' })).$,
    'custom: defaults and pruning': async (n) =>
      whole(
        await post(D(n), {
          ...db({
            other: 1,
            mode: null,
            maybe: null,
            users: [{ id: 'a', x: 1 }],
            free: { a: { b: null } },
            tags: {},
            port: 'a',
          }),
          top: 1,
        }),
      ),
    'custom: validation': (n) =>
      codes(
        [
          { size: 0 },
          { size: '1' },
          { mode: 'c' },
          { name: 'A' },
          { name: 'abcdef' },
          { users: [{}] },
          { users: [{ id: 'a' }, { id: 'a' }] },
          { tags: { a: 1 } },
          { port: true },
          { at: 'today' },
          { at: '2025-01-01T00:00:00.000Z' },
        ],
        (spec, name) => post(D(n), db(spec, name)),
      ),
    'custom: status': async (n) => {
      await post(D(n), db({}))
      return [
        whole(
          await merge(D(n, '/o/status'), {
            metadata: { labels: { a: 'b' } },
            status: { phase: 'a', other: 1 },
          }),
        ),
        (await merge(D(n, '/o/status'), { status: { phase: 1 } })).$,
      ]
    },
    'custom: scale': async (n) => {
      await post(D(n), db({}))
      return [
        whole(await merge(D(n, '/o/scale'), { spec: { replicas: 3 } })),
        (await get(D(n, '/o'))).spec.size,
      ]
    },
    'custom: versions': async (n) => {
      await post(D(n), db({}))
      return [
        (await get(D(n, '/o', 'v2'))).apiVersion,
        (await get(D(n, '', 'v2'))).items[0].apiVersion,
        (await get(D(n, '/o', 'v3'))).$,
        (await post(D(n, '', 'v2'), db({}, 'p'))).$,
        (await post(D(n), { ...db({}, 'q'), kind: 'Other' })).$,
        (await merge(D(n, '/o', 'v2'), {})).metadata.generation,
      ]
    },
    'custom: selectable fields': async (n) => {
      for (const mode of 'ab') await post(D(n), db({ mode }, mode))
      return (await get(D(n, '?fieldSelector=spec.mode%3Db'))).items.map(({ metadata }) => metadata.name)
    },
    'custom: the definition is deleted': async (n) => {
      await post(D(n), db({}))
      await del(`${DEFINITIONS}/dbs.shop.io`)
      await sleep(4000)
      const { $ } = await get(D(n))
      await post(DEFINITIONS, definition('shop.io'))
      await sleep(3000)
      return [$, (await get(D(n))).items.length]
    },
  },
  hooks,
)
