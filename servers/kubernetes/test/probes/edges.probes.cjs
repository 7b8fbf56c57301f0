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

const codes = (...answers) => answers.map(({ $ }) => $)
const pod = (more) => ({ metadata: { name: 'p' }, spec: { ...tpl().spec, ...more } })
const G = (group, n, rest) => `/apis/${group}/namespaces/${n}/${rest}`
const X = (n, rest = '') => G('edge.io/v1', n, `items${rest}`)
const item = (name, more) => ({ apiVersion: 'edge.io/v1', kind: 'Item', metadata: { name }, ...more })
const definition = (spec) => ({
  metadata: { name: 'items.edge.io' },
  spec: {
    group: 'edge.io',
    scope: 'Namespaced',
    names: { plural: 'items', kind: 'Item', shortNames: ['it'] },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties: spec } } },
        },
      },
    ],
  },
})
const id = { type: 'string', 'x-kubernetes-validations': [{ rule: 'self == oldSelf' }] }
/** Defines a probe that begins with a ConfigMap. */
const withMap = (run) => async (n) =>
  run(N(n, 'configmaps/c'), await post(N(n, 'configmaps'), cm('c', { data: { a: '1' } })), n)

probes(
  {
    'patches with a wrong type': withMap(async (c) =>
      codes(
        await merge(c, { data: { a: 1 } }),
        await strat(c, { data: { a: 1 } }),
        await jsonPatch(c, [{ op: 'add', path: '/data/a', value: 1 }]),
        await merge(`${c}?fieldValidation=Strict`, { x: 1 }),
      ),
    ),
    'patches of fields that the server owns': withMap(async (c) =>
      codes(
        await merge(c, { metadata: { uid: 'x' } }),
        await merge(c, { metadata: { namespace: 'x' } }),
        await merge(c, { metadata: { creationTimestamp: '2020-01-01T00:00:00Z' } }),
        await merge(c, { metadata: { deletionTimestamp: '2020-01-01T00:00:00Z' } }),
        await merge(c, { metadata: { resourceVersion: null } }),
        await merge(c, { metadata: { resourceVersion: 'x' } }),
      ),
    ),
    'JSON patch tests': withMap(async (c, { metadata }) =>
      codes(
        await jsonPatch(c, [{ op: 'test', path: '/metadata/finalizers', value: null }]),
        await jsonPatch(c, [{ op: 'add', path: '/metadata/finalizers/-', value: 'a.io/x' }]),
        await jsonPatch(c, [
          { op: 'test', path: '/metadata/resourceVersion', value: metadata.resourceVersion },
        ]),
        await jsonPatch(c, { data: {} }),
        await ask('PATCH', c, {}),
      ),
    ),
    'wrong methods': withMap(async (c, _, n) =>
      codes(
        await post(c, cm('c')),
        await put(N(n, 'configmaps'), cm('c')),
        await post('/api/v1/configmaps', cm('c')),
        await del('/api/v1/configmaps'),
      ),
    ),
    'a copy with its version': withMap(async (_, object, n) =>
      codes(
        await post(N(n, 'configmaps'), object),
        await post(N(n, 'configmaps'), cm('d', {}, { uid: 'x' })),
        await post(N(n, 'configmaps'), cm('e', {}, { resourceVersion: '0' })),
      ),
    ),
    'an update after the deletion': withMap(async (c, object) =>
      codes(await del(c), await put(c, object), await merge(c, {})),
    ),
    'a Lease after its deletion': async (n) => {
      const lease = await post(L(n, 'leases'), { metadata: { name: 'l' } })
      await del(L(n, 'leases/l'))
      return codes(await put(L(n, 'leases/l'), lease))
    },
    'null in a map': async (n) => (await post(N(n, 'configmaps'), cm('c', { data: { a: null } }))).data,
    'long generated name': async (n) =>
      (await post(N(n, 'configmaps'), cm(undefined, {}, { generateName: 'g'.repeat(70) }))).metadata.name
        .length,
    'version of a dry run': async (n) =>
      Object.keys((await post(N(n, 'configmaps?dryRun=All'), cm('c'))).metadata),
    'message of a conflict': withMap(async (c, object) => {
      await merge(c, { data: { a: '2' } })
      return (await put(c, object)).message
    }),
    'status of a Deployment': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return codes(
        await merge(A(n, 'deployments/w/status'), { status: { replicas: -1 } }),
        await merge(A(n, 'deployments/w/scale'), { spec: { replicas: -1 } }),
      )
    },
    'scale to zero': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      const { spec, status } = await merge(A(n, 'deployments/w/scale'), { spec: { replicas: 0 } })
      return [spec, status.selector]
    },
    'a template without an image': async (n) =>
      codes(
        await post(
          A(n, 'deployments'),
          work('Deployment', { template: { ...tpl(), spec: { containers: [{ name: 'c' }] } } }),
        ),
      ),
    'names of workloads': async (n) =>
      codes(
        await post(A(n, 'statefulsets'), { ...work('StatefulSet'), metadata: { name: 'a.b' } }),
        await post(A(n, 'deployments'), { ...work('Deployment'), metadata: { name: 'a.b' } }),
        await post(A(n, 'statefulsets'), work('StatefulSet', { serviceName: 'A_b' })),
      ),
    'a mount without a volume in a StatefulSet': async (n) =>
      codes(
        await post(
          A(n, 'statefulsets'),
          work('StatefulSet', {
            template: {
              ...tpl(),
              spec: {
                containers: [{ name: 'c', image: 'i', volumeMounts: [{ name: 'x', mountPath: '/x' }] }],
              },
            },
          }),
        ),
      ),
    'an invalid claim in a StatefulSet': async (n) =>
      codes(
        await post(
          A(n, 'statefulsets'),
          work('StatefulSet', {
            volumeClaimTemplates: [{ metadata: { name: 'd' }, spec: { accessModes: ['ReadWriteOnce'] } }],
          }),
        ),
      ),
    'host network': async (n) =>
      (
        await post(
          N(n, 'pods'),
          pod({ hostNetwork: true, containers: [{ name: 'c', image: 'i', ports: [{ containerPort: 80 }] }] }),
        )
      ).spec.containers[0].ports,
    'a Pod ends slowly': async (n) => {
      await post(N(n, 'pods'), pod({ nodeName: 'n' }))
      return [
        (await del(N(n, 'pods/p'))).metadata.deletionGracePeriodSeconds,
        (await del(N(n, 'pods/p?gracePeriodSeconds=0'))).kind,
        (await get(N(n, 'pods/p'))).$,
      ]
    },
    'labels through the status of a Pod': async (n) => {
      await post(N(n, 'pods'), pod())
      return (await merge(N(n, 'pods/p/status'), { metadata: { labels: { a: 'b' } } })).metadata.labels
    },
    eviction: async (n) => {
      await post(N(n, 'pods'), pod())
      return post(N(n, 'pods/p/eviction'), {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: 'p' },
      })
    },
    'a Job is replaced by its manifest': async (n) => {
      const job = {
        metadata: { name: 'j' },
        spec: { template: { spec: pod({ restartPolicy: 'Never' }).spec } },
      }
      await post(B(n, 'jobs'), job)
      return codes(
        await put(B(n, 'jobs/j'), job),
        await del(B(n, 'jobs/j?propagationPolicy=Background')),
        await get(B(n, 'jobs/j')),
      )
    },
    Events: async (n) =>
      codes(
        await post(N(n, 'events'), { metadata: { name: 'a' }, involvedObject: { kind: 'Pod', name: 'p' } }),
        await post(N(n, 'events'), {
          metadata: { name: 'b' },
          involvedObject: { kind: 'Pod', name: 'p', namespace: n },
        }),
        await post(G('events.k8s.io/v1', n, 'events'), { metadata: { name: 'c' } }),
      ),
    'budgets, ingresses and autoscalers': async (n) =>
      [
        (
          await post(G('policy/v1', n, 'poddisruptionbudgets'), {
            metadata: { name: 'a' },
            spec: { minAvailable: 1 },
          })
        ).status,
        (await post(G('networking.k8s.io/v1', n, 'ingresses'), { metadata: { name: 'a' }, spec: {} })).$,
        (
          await post(G('autoscaling/v2', n, 'horizontalpodautoscalers'), {
            metadata: { name: 'a' },
            spec: {
              maxReplicas: 2,
              scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'w' },
            },
          })
        ).spec.minReplicas,
      ].map((one) => one.expectedPods ?? one),
    'a closed namespace': async (n) => {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      await del(`/api/v1/namespaces/${n}`)
      return codes(
        await post(N(n, 'configmaps'), cm('d')),
        await del(`/api/v1/namespaces/${n}`),
        await get(N('nowhere', 'configmaps')),
      )
    },
    'a watch with initial events': withMap(async (_, __, n) =>
      (
        await watch(
          N(
            n,
            'configmaps?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true',
          ),
          1500,
        )
      )
        .slice(0, 2)
        .map(({ type, object }) => [type, object.metadata.annotations]),
    ),
    'a list from the cache has no pages': withMap(async (_, __, n) => {
      await post(N(n, 'configmaps'), cm('d'))
      await sleep(300)
      return (await get(N(n, 'configmaps?resourceVersion=0&limit=1'))).items.length
    }),
    'a new definition': async () => {
      const { $, status } = await post(DEFINITIONS, definition({ id, size: { type: 'integer' } }))
      await sleep(3000)
      return [
        $,
        status.conditions,
        status.storedVersions,
        (await post(DEFINITIONS, definition({}))).$,
        (await put(`${DEFINITIONS}/items.edge.io`, definition({}))).$,
      ]
    },
    'custom: an immutable field': async (n) =>
      codes(
        await post(X(n), item('a', { spec: { id: 'a' } })),
        await merge(X(n, '/a'), { spec: { id: 'b' } }),
        await merge(X(n, '/a'), { spec: { size: 1 } }),
      ),
    'custom: bodies': async (n) =>
      codes(
        await post(X(n), { ...item('a'), apiVersion: undefined }),
        await post(X(n), item('b', { metadata: { name: 'b', finalizers: ['plain'] } })),
        await post(X(n), item('c', { metadata: { name: 'c', labels: { a: 1 } } })),
        await post(X(n, '?fieldValidation=Strict'), item('d', { spec: { x: 1 } })),
        await put(X(n, '/e'), item('e')),
        await put(X(n, '/b/status'), item('b')),
        await post('/apis/edge.io/v1/items', item('f')),
      ),
    'custom: generation of a deleted object': async (n) => {
      await post(X(n), item('a', { metadata: { name: 'a', finalizers: ['a.io/x'] } }))
      return (await del(X(n, '/a'))).metadata.generation
    },
    'custom: a stricter schema': async (n) => {
      await post(X(n), item('a', { spec: { size: 9 } }))
      await merge(
        `${DEFINITIONS}/items.edge.io`,
        definition({ size: { type: 'integer', maximum: 5 }, added: { type: 'string', default: 'x' } }),
      )
      await sleep(3000)
      return [
        (await get(X(n, '/a'))).spec,
        ...codes(
          await merge(X(n, '/a'), { spec: { added: 'y' } }),
          await merge(X(n, '/a'), { spec: { size: 8 } }),
        ),
      ]
    },
  },
  hooks,
)
