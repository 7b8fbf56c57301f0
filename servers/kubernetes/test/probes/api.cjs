// Requests and objects that the probes share. The status code of an answer is its field `$`.
const { noted, sleep } = require('../../../../test/comparison/probes.cjs')

const { URL, TOKEN = 'any' } = process.env
const authorization = `Bearer ${TOKEN}`

async function ask(method, path, body, type = 'application/json', more = {}) {
  const headers = { 'content-type': type, authorization, ...more }
  const reply = await fetch(URL + path, {
    method,
    headers,
    body: typeof body === 'string' ? body : JSON.stringify(body),
  })
  const text = noted(await reply.text())
  return Object.defineProperty(text.startsWith('{') ? JSON.parse(text) : { text }, '$', {
    value: reply.status,
    configurable: true,
  })
}
const [post, put, get, del] = ['POST', 'PUT', 'GET', 'DELETE'].map(
  (method) => (path, body) => ask(method, path, body),
)
const [merge, strat, jsonPatch] = ['merge', 'strategic-merge', 'json'].map(
  (type) => (path, body) => ask('PATCH', path, body, `application/${type}-patch+json`),
)

/** Returns the events that arrive within a time, ms. */
async function watch(path, ms) {
  let text = ''
  try {
    const reply = await fetch(URL + path, { headers: { authorization }, signal: AbortSignal.timeout(ms) })
    for await (const part of reply.body) text += Buffer.from(part).toString()
  } catch (error) {
    if (error.name !== 'TimeoutError') throw error
  }
  return noted(text)
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
}

const [N, A, B, L] = ['api/v1', 'apis/apps/v1', 'apis/batch/v1', 'apis/coordination.k8s.io/v1'].map(
  (group) => (namespace, rest) => `/${group}/namespaces/${namespace}/${rest}`,
)
const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const tpl = (labels = { app: 'a' }) => ({
  metadata: { labels },
  spec: { containers: [{ name: 'c', image: 'i:1' }] },
})
const work = (kind, more) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'w' },
  spec: { selector: { matchLabels: { app: 'a' } }, template: tpl(), ...more },
})
const cm = (name, more, meta) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...meta },
  ...more,
})

/** Returns a value without its times and hashes. */
const plain = (value) =>
  JSON.parse(
    JSON.stringify(value)
      .replace(/\d{4}-\d\d-\d\dT[\d:]+Z/g, 'time')
      .replace(/\b([wj])-[a-z\d]{5,}/g, '$1-*'),
    (_, part) => (part?.constructor === Object ? Object.fromEntries(Object.entries(part).sort()) : part),
  )

/** Gives each probe a namespace. */
const hooks = {
  async before(name) {
    await post('/api/v1/namespaces', { metadata: { name } })
    return name
  },
  show: (error) => error.message,
}

module.exports = {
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
  plain,
  hooks,
}
