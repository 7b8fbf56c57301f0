const { json } = require('node:stream/consumers')
const { Router } = require('@koa/router')
const Koa = require('koa')
const shop = require('./shop.cjs')

const guard = (ctx, next) => shop.guard(ctx.headers.authorization).then(next)

const products = new Router()
  .post('/', guard, async (ctx) => {
    const { title, stock } = ctx.request.body
    ctx.body = await shop.createProduct({ title, stock })
  })
  .get('/:id', async (ctx) => (ctx.body = await shop.product(ctx.params.id)))
  .patch('/:id', guard, async (ctx) => {
    ctx.body = await shop.updateProduct(ctx.params.id, { title: ctx.request.body.title })
  })

const open = new Router({ prefix: '/v2' })
  .post('/register', async (ctx) => {
    const { email, password } = ctx.request.body
    ctx.body = await shop.register({ email, password })
  })
  .post('/login', async ({ request, response }) => {
    response.body = await shop.login({ email: request.body.email, password: request.body.password })
  })
  .use('/products', products.routes())

const orders = new Router({ prefix: '/v2/orders' })
  .use(guard)
  .post('/', async (ctx) => {
    const { productId, quantity } = ctx.request.body
    ctx.body = await shop.createOrder({ productId, quantity })
  })
  .post('/:id/cancel', async (ctx) => (ctx.body = await shop.cancelOrder(ctx.params.id)))

new Koa()
  .use(async (ctx, next) => {
    ctx.request.body = await json(ctx.req).catch(() => ({}))
    await next().catch(({ status = 500, message }) => Object.assign(ctx, { status, body: { message } }))
  })
  .use(open.routes())
  .use(open.allowedMethods())
  .use(orders.routes())
  .listen(3000)
