// Prints what a client sees while other things happen on the server.
const { MongoClient } = require('mongodb')

const client = new MongoClient('mongodb://db-1/?directConnection=true&retryWrites=false')
const c = client.db('app').collection('c')
const outcome = (promise) =>
  promise.then(
    () => 'ok',
    ({ code, errorLabels }) => [code, ...errorLabels].join(' '),
  )
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

const cases = {
  async 'step-down'() {
    const [statement, commit] = [client.startSession(), client.startSession()]
    for (const [_id, session] of [statement, commit].entries()) {
      session.startTransaction()
      await c.updateOne({ _id }, { $set: { held: true } }, { session })
    }
    const waiting = outcome(c.updateOne({ _id: 0 }, { $set: { late: true } }))
    await sleep(500)
    await client.db('admin').command({ replSetStepDown: 5 })
    return {
      statement: await outcome(c.findOne({}, { session: statement })),
      commit: await outcome(client.db('admin').command({ commitTransaction: 1 }, { session: commit })),
      waiting: await waiting,
      late: await c.countDocuments({ late: true }),
    }
  },

  async counts() {
    const counts = new Set()
    await Promise.all(Array.from({ length: 6 }, () => c.findOne()))
    for (let round = 0; round < 10; round++) {
      const reads = Array.from({ length: 5 }, async (_, ms) =>
        counts.add(await sleep(2 * ms).then(() => c.countDocuments({ round }))),
      )
      await Promise.all([c.updateMany({}, { $set: { round } }), ...reads])
    }
    return [...counts]
  },

  async groups() {
    const order = async () =>
      (await c.aggregate([{ $group: { _id: '$_id' } }]).toArray()).map(({ _id }) => _id).join()
    const first = await order()
    await client.db('app').collection('other').insertOne({})
    return [first, await order()]
  },
}

async function main() {
  await sleep(500)
  await c.insertMany(Array.from({ length: 8 }, (_, _id) => ({ _id })))
  console.log(JSON.stringify(await cases[process.env.CASE]()))
  process.exit(0)
}

void main()
