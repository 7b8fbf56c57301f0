// What all probes of MongoDB share. Each probe gets a database `db` of its own, and its collection `c`.
const { MongoClient } = require('mongodb')
const { noted, probes, sleep } = require('../../../../test/comparison/probes.cjs')

const client = new MongoClient(process.env.URL)
const sessions = []

/** Returns `ok`, or the code and the labels of the error. */
const err = (promise) =>
  promise.then(
    () => 'ok',
    (error) => `${noted(error).code ?? error.name} ${error.errorLabels?.join() ?? ''}`.trim(),
  )
const all = (c, filter = {}, options = {}) => c.find(filter, options).toArray()
const ids = async (c, filter, options) => (await all(c, filter, options)).map(({ _id }) => _id)
/** Returns so many documents. */
const n = (length, make = (_id) => ({ _id })) => Array.from({ length }, (_, index) => make(index))

/** Starts a transaction, and returns the options for its operations. */
function txn(options) {
  const session = client.startSession()
  session.startTransaction(options)
  sessions.push(session)
  return { session }
}

/** Opens a change stream, and waits until the server has it. */
async function watch(c, pipeline = [], options = {}) {
  const stream = c.watch(pipeline, { maxAwaitTimeMS: 300, ...options })
  await stream.tryNext()
  return stream
}

/** Returns the next events of a stream: so many, or those that come within the time. */
async function events(stream, count, ms = 2500) {
  const seen = []
  const end = Date.now() + ms
  while (seen.length < count && Date.now() < end && !stream.closed) {
    const event = await stream.tryNext()
    if (event) seen.push(event)
  }
  return seen
}

/** The options with which the driver keeps the types of numbers. */
const EXACT = { promoteValues: false }

/** Returns a short text that shows the types of numbers: `1` is an int, `1L` a long, `1.5d` a double, `1.5m` a decimal. */
function exact(value) {
  if (Array.isArray(value)) return `[${value.map(exact).join(', ')}]`
  if (value instanceof Date) return value.toISOString()
  if (value instanceof RegExp || typeof value !== 'object' || value === null)
    return typeof value === 'string' ? `'${value}'` : String(value)
  if (value._bsontype)
    return value.toString() + ({ Long: 'L', Double: 'd', Decimal128: 'm' }[value._bsontype] ?? '')
  return `{${Object.entries(value)
    .map(([name, item]) => `${name}: ${exact(item)}`)
    .join(', ')}}`
}

/** Returns probes that are named after their inputs. */
const table = (title, inputs, run) =>
  Object.fromEntries(
    inputs.map((input) => [
      `${title} ${exact(input)}`.replaceAll('\n', '\\n'),
      (context) => run(input, context),
    ]),
  )

const fixtures = new Map()

/** Returns a collection with these documents, which probes share and only read. */
async function shared(name, documents) {
  const c = client.db(process.env.PROBES_TOPIC).collection(name)
  if (!fixtures.has(name)) fixtures.set(name, await c.insertMany(documents))
  return c
}

const mongoProbes = (cases) =>
  probes(cases, {
    before: (unique) => ({ db: client.db(unique), c: client.db(unique).collection('c') }),
    async after() {
      for (const session of sessions.splice(0)) await Promise.race([session.endSession(), sleep(2000)])
    },
    show: (error) => error.code ?? error.name,
  })

module.exports = {
  all,
  client,
  err,
  events,
  EXACT,
  exact,
  ids,
  mongoProbes,
  n,
  shared,
  sleep,
  table,
  txn,
  watch,
}
