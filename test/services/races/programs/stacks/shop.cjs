// The logic that all stacks serve. `order` checks the stock, and takes from it in a second statement.
const { randomUUID } = require('node:crypto')
const Redis = require('ioredis')

const cache = new Redis('redis://cache')

function refuse(status, message) {
  throw Object.assign(new Error(message), { status, statusCode: status })
}

async function add(table, row) {
  const id = randomUUID()
  await cache.hset(`${table}:${id}`, { ...row, id })
  return { ...row, id }
}

async function get(table, id) {
  const row = await cache.hgetall(`${table}:${id}`)
  return row.id === undefined ? refuse(404, 'not found') : row
}

module.exports = {
  async register({ email, password }) {
    if (!/@/.test(email) || typeof password !== 'string') refuse(400, 'email must be an email')
    if ((await cache.hsetnx('users', email, password)) === 0) refuse(409, 'taken')
    return { email }
  },
  async login({ email, password }) {
    if (!password || (await cache.hget('users', email)) !== password) refuse(401, 'wrong')
    return { token: (await add('sessions', { email })).id }
  },
  async guard(header = '') {
    if ((await cache.exists(`sessions:${header.replace('Bearer ', '')}`)) === 0) refuse(401, 'who?')
  },
  createProduct: ({ title, stock }) =>
    typeof stock === 'number' ? add('products', { title, stock }) : refuse(400, 'stock must be a number'),
  product: (id) => get('products', id),
  async updateProduct(id, { title }) {
    await get('products', id)
    await cache.hset(`products:${id}`, { title })
    return get('products', id)
  },
  async createOrder({ productId, quantity }) {
    const { stock } = await get('products', productId)
    if (!(quantity > 0)) refuse(400, 'quantity must be a number')
    if (stock < quantity) refuse(409, 'sold out')
    await cache.hincrby(`products:${productId}`, 'stock', -quantity)
    return add('orders', { productId, quantity })
  },
  async cancelOrder(id) {
    return (await cache.del(`orders:${id}`)) === 1 ? { id } : refuse(404, 'not found')
  },
}
