const { probes } = require('../../../../test/comparison/probes.cjs')
const { post, put, get, del, merge, strat, watch, sleep, N, A, tpl, work, cm, hooks } = require('./api.cjs')

const X = (n) => `/apis/example.com/v1/namespaces/${n}/things`,
  thing = (more) => ({ apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 't' }, ...more })
probes(
  {
    crd: async () => {
      const r = await post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: 'things.example.com' },
        spec: {
          group: 'example.com',
          scope: 'Namespaced',
          names: { plural: 'things', kind: 'Thing' },
          versions: [
            {
              name: 'v1',
              served: true,
              storage: true,
              schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
            },
          ],
        },
      })
      await sleep(3000)
      return [
        r.$,
        (
          await get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions/things.example.com')
        ).status?.conditions?.some((c) => c.type === 'Established') ?? 'no conditions',
      ]
    },
    'Deployment is stored as sent (no defaults)': async (n) => {
      const d = work('Deployment', { replicas: 1 })
      const r = await post(A(n, 'deployments'), d)
      return JSON.stringify(Object.keys(r.spec.template.spec.containers[0]).sort())
    },
    'Deployment replicas default': async (n) =>
      (await post(A(n, 'deployments'), work('Deployment'))).spec.replicas ?? null,
    'quantities are normalised': async (n) => {
      const d = work('Deployment')
      d.spec.template.spec.containers[0].resources = { limits: { cpu: '0.5', memory: '1024Mi' } }
      return (await post(A(n, 'deployments'), d)).spec.template.spec.containers[0].resources.limits
    },
    'Deployment selector is immutable': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return (
        await merge(A(n, 'deployments/w'), {
          spec: { selector: { matchLabels: { v: '2' } }, template: { metadata: { labels: { v: '2' } } } },
        })
      ).$
    },
    'selector must match template': async (n) =>
      (await post(A(n, 'deployments'), work('Deployment', { template: tpl({ app: 'b' }) }))).$,
    'StatefulSet volumeClaimTemplates are immutable': async (n) => {
      const v = (s) => [
        {
          metadata: { name: 'd' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: s } } },
        },
      ]
      await post(
        A(n, 'statefulsets'),
        work('StatefulSet', { serviceName: 's', volumeClaimTemplates: v('1Gi') }),
      )
      return (await merge(A(n, 'statefulsets/w'), { spec: { volumeClaimTemplates: v('2Gi') } })).$
    },
    'Job template is immutable': async (n) => {
      const J = `/apis/batch/v1/namespaces/${n}/jobs`
      await post(J, {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'j' },
        spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i:1' }] } } },
      })
      return (
        await strat(J + '/j', { spec: { template: { spec: { containers: [{ name: 'c', image: 'i:2' }] } } } })
      ).$
    },
    'Job delete default is orphan': async (n) => {
      const J = `/apis/batch/v1/namespaces/${n}/jobs`
      await post(J, {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'j' },
        spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i:1' }] } } },
      })
      return (await del(J + '/j')).metadata?.finalizers ?? null
    },
    'immutable ConfigMap': async (n) => {
      await post(N(n, 'configmaps'), cm('c', { immutable: true, data: { a: '1' } }))
      return (await merge(N(n, 'configmaps/c'), { data: { a: '2' } })).$
    },
    'ConfigMap with a number': async (n) => (await post(N(n, 'configmaps'), cm('c', { data: { a: 1 } }))).$,
    'ConfigMap of 1.2 MB': async (n) =>
      (await post(N(n, 'configmaps'), cm('c', { data: { a: 'x'.repeat(1.2e6) } }))).$,
    'label value of 70 characters': async (n) =>
      (await post(N(n, 'configmaps'), cm('c', {}, { labels: { a: 'x'.repeat(70) } }))).$,
    'Secret stringData becomes data': async (n) => {
      const r = await post(N(n, 'secrets'), {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 's' },
        stringData: { p: 'x' },
      })
      return [r.data ?? null, r.stringData ?? null]
    },
    'Service gets a clusterIP': async (n) =>
      typeof (
        await post(N(n, 'services'), {
          apiVersion: 'v1',
          kind: 'Service',
          metadata: { name: 's' },
          spec: { ports: [{ port: 80 }] },
        })
      ).spec.clusterIP,
    'ownerReference without uid': async (n) =>
      (
        await post(
          N(n, 'configmaps'),
          cm('c', {}, { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'o' }] }),
        )
      ).$,
    'strategic patch merges finalizers': async (n) => {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      return (
        await strat(N(n, 'configmaps/c'), { metadata: { finalizers: ['b.io/y'] } })
      ).metadata.finalizers.sort()
    },
    'strategic patch with empty finalizers': async (n) => {
      await post(N(n, 'configmaps'), cm('c', {}, { finalizers: ['a.io/x'] }))
      return (await strat(N(n, 'configmaps/c'), { metadata: { finalizers: [] } })).metadata.finalizers ?? null
    },
    'strategic patch merges containers': async (n) => {
      await post(A(n, 'deployments'), work('Deployment'))
      return (
        await strat(A(n, 'deployments/w'), {
          spec: { template: { spec: { containers: [{ name: 'd', image: 'x' }] } } },
        })
      ).spec.template.spec.containers
        .map((c) => c.name)
        .sort()
    },
    'empty map is dropped': async (n) => {
      const r = await post(N(n, 'configmaps'), cm('c', { data: {} }, { labels: {} }))
      return [r.data ?? null, r.metadata.labels ?? null]
    },
    'conflict on old resourceVersion': async (n) => {
      const r = await post(N(n, 'configmaps'), cm('c'))
      await merge(N(n, 'configmaps/c'), { data: { a: '1' } })
      return (await put(N(n, 'configmaps/c'), r)).$
    },
    'no-op update keeps the version': async (n) => {
      const r = await post(N(n, 'configmaps'), cm('c', { data: { a: '1' } }))
      return (
        (await merge(N(n, 'configmaps/c'), { data: { a: '1' } })).metadata.resourceVersion ===
        r.metadata.resourceVersion
      )
    },
    'Lease update without resourceVersion': async (n) => {
      const L = `/apis/coordination.k8s.io/v1/namespaces/${n}/leases`,
        l = (h) => ({
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          metadata: { name: 'l' },
          spec: { holderIdentity: h },
        })
      await post(L, l('a'))
      return (await put(L + '/l', l('b'))).$
    },
    'Lease renewTime from toISOString': async (n) =>
      (
        await post(`/apis/coordination.k8s.io/v1/namespaces/${n}/leases`, {
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          metadata: { name: 'l' },
          spec: { renewTime: new Date().toISOString() },
        })
      ).$,
    'status patch on CR without status subresource': async (n) => {
      await post(X(n), thing({ spec: {} }))
      return (await merge(X(n) + '/t/status', { status: { a: 1 } })).$
    },
    'generation of CR without status subresource': async (n) => {
      await post(X(n), thing({ spec: {} }))
      return (await merge(X(n) + '/t', { status: { a: 1 } })).metadata.generation
    },
    'field selector on spec of a CR': async (n) => (await get(X(n) + '?fieldSelector=spec.a%3D1')).$,
    'paging keeps the resourceVersion': async (n) => {
      for (const x of 'abc') await post(N(n, 'secrets'), { metadata: { name: x } })
      const a = await get(N(n, 'secrets?limit=2'))
      await post(N(n, 'secrets'), { metadata: { name: 'd' } })
      const b = await get(N(n, 'secrets?limit=2&continue=' + encodeURIComponent(a.metadata.continue)))
      return [b.items.map((i) => i.metadata.name), a.metadata.resourceVersion === b.metadata.resourceVersion]
    },
    'list in pages, then watch: sees the change between pages': async (n) => {
      for (const x of 'abc') await post(N(n, 'secrets'), { metadata: { name: x } })
      const a = await get(N(n, 'secrets?limit=2'))
      await post(N(n, 'secrets'), { metadata: { name: 'd' } })
      const b = await get(N(n, 'secrets?limit=2&continue=' + encodeURIComponent(a.metadata.continue)))
      return (
        await watch(N(n, 'secrets?watch=true&resourceVersion=' + b.metadata.resourceVersion), 2000)
      ).map((e) => e.type + e.object.metadata.name)
    },
    'watch: object leaves the selector': async (n) => {
      const r = await post(N(n, 'secrets'), { metadata: { name: 's', labels: { a: '1' } } })
      await merge(N(n, 'secrets/s'), { metadata: { labels: { a: '2' } } })
      return (
        await watch(
          N(n, 'secrets?watch=true&labelSelector=a%3D1&resourceVersion=' + r.metadata.resourceVersion),
          2000,
        )
      ).map((e) => [e.type, e.object.metadata.labels])
    },
    'watch: timeoutSeconds': {
      allowed: [2, 3],
      run: async (n) => {
        const s = Date.now()
        await watch(N(n, 'secrets?watch=true&timeoutSeconds=2'), 6000)
        return Math.round((Date.now() - s) / 1000)
      },
    },
    'watch: DELETED after last finalizer': async (n) => {
      const r = await post(N(n, 'secrets'), { metadata: { name: 's', finalizers: ['a.io/x'] } })
      await del(N(n, 'secrets/s'))
      await merge(N(n, 'secrets/s'), { metadata: { finalizers: null } })
      return (
        await watch(N(n, 'secrets?watch=true&resourceVersion=' + r.metadata.resourceVersion), 2000)
      ).map((e) => [e.type, e.object.metadata.finalizers ?? null])
    },
    'delete with wrong uid': async (n) => {
      await post(N(n, 'configmaps'), cm('c'))
      return (await del(N(n, 'configmaps/c'), { preconditions: { uid: 'x' } })).$
    },
    'dryRun in the body of a delete': async (n) => {
      await post(N(n, 'configmaps'), cm('c'))
      await del(N(n, 'configmaps/c'), { dryRun: ['All'] })
      return (await get(N(n, 'configmaps/c'))).$
    },
    'misspelt resource': async (n) => (await get(`/apis/example.com/v1/namespaces/${n}/thingz`)).$,
  },
  hooks,
)
