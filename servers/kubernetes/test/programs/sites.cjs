// An operator that gives each Site a deployment, a service, and a secret with a random name and token. MISTAKE selects a mistake. It uses no client library, which takes long to load.
const http = require('node:http')
const { createInterface } = require('node:readline')
const { json } = require('node:stream/consumers')

const { MISTAKE } = process.env
const SITES = '/apis/example.com/v1/namespaces/default/sites'
const SECRETS = '/api/v1/namespaces/default/secrets'
const SERVICES = '/api/v1/namespaces/default/services'
const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments'

const open = (path, method, body) =>
  new Promise((resolve) =>
    http.request(`http://kubernetes:6443${path}`, { method }, resolve).end(body && JSON.stringify(body)),
  )
const ask = async (...request) => json(await open(...request))

/** The uids of the sites whose secret this process has seen. */
const known = new Set()

async function secretOf({ name, uid }, ownerReferences) {
  const { items } = await ask(`${SECRETS}?labelSelector=site=${uid}`)
  const isKept = MISTAKE !== 'new-secret-at-start' || known.has(uid)
  known.add(uid)
  if (items.length > 0 && isKept) return items[0]
  for (const { metadata } of items) await ask(`${SECRETS}/${metadata.name}`, 'DELETE')
  const metadata = { generateName: `${name}-`, labels: { site: uid }, ownerReferences }
  return ask(SECRETS, 'POST', { metadata, stringData: { token: String(Math.random()) } })
}

async function provide({ apiVersion, kind, metadata: { name, uid }, spec: { replicas } }) {
  const ownerReferences = [{ apiVersion, kind, name, uid }]
  const secret = await secretOf({ name, uid }, ownerReferences)
  const service = { type: 'NodePort', ports: [{ port: 80 }] }
  await ask(SERVICES, 'POST', { metadata: { name, ownerReferences }, spec: service })
  const containers = [{ name, image: 'web', envFrom: [{ secretRef: { name: secret.metadata.name } }] }]
  const spec = {
    replicas,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers } },
  }
  // An item of a list has no kind, and the update must not remove it from the object.
  const [old] = (await ask(`${DEPLOYMENTS}?fieldSelector=metadata.name=${name}`)).items
  if (old === undefined) await ask(DEPLOYMENTS, 'POST', { metadata: { name, ownerReferences }, spec })
  else if (MISTAKE !== 'never-scales-down' || old.spec.replicas < replicas)
    await ask(`${DEPLOYMENTS}/${name}`, 'PUT', { ...old, spec })
}

async function run() {
  for (let isFirst = true; ; isFirst = false) {
    const { items, metadata } = await ask(SITES)
    if (isFirst || MISTAKE !== 'ignores-later-lists') for (const site of items) await provide(site)
    const input = await open(`${SITES}?watch=true&resourceVersion=${metadata.resourceVersion}`)
    for await (const line of createInterface({ input })) {
      const { type, object } = JSON.parse(line)
      if (type === 'ADDED' || type === 'MODIFIED') await provide(object)
    }
  }
}

void run()
