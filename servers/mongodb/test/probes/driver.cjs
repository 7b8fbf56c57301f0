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

const mongoProbes = (cases) =>
  probes(cases, {
    before: (unique) => ({ db: client.db(unique), c: client.db(unique).collection('c') }),
    async after() {
      for (const session of sessions.splice(0)) await Promise.race([session.endSession(), sleep(2000)])
    },
    show: (error) => `${error.code ?? error.name} ${error.codeName ?? ''}`.trim(),
  })

module.exports = { all, client, err, events, ids, mongoProbes, n, sleep, txn, watch }
