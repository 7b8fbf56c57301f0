// An ordinary service: it lists articles page by page, the newest day first.
const { createServer } = require('node:http')
const { MongoClient } = require('mongodb')

const client = new MongoClient(process.env.MONGODB_URI)
const articles = client.db('news').collection('articles')
const PAGE = 3

// Articles of one day have no order, and each page may get another one. A unique last field gives them an order.
const order = process.env.SAFE ? { day: -1, _id: 1 } : { day: -1 }

async function start() {
  await client.connect()
  await articles.deleteMany({})
  await articles.insertMany(Array.from({ length: 9 }, (_, _id) => ({ _id, day: _id < 2 ? 1 : 2 })))
  createServer(async (request, response) => {
    const page = Number(request.url.split('/').at(-1))
    const found = await articles
      .find()
      .sort(order)
      .skip((page - 1) * PAGE)
      .limit(PAGE)
      .toArray()
    response.writeHead(200, { 'content-type': 'application/json' })
    response.end(JSON.stringify(found.map(({ _id }) => _id)))
  }).listen(3000)
}

void start()
