const { serve } = require('@hono/node-server')
const { Hono } = require('hono')
const { validator } = require('hono/validator')
const v = require('valibot')
const { z } = require('zod/v3')
const shop = require('./shop.cjs')

const checked = (target, schema) =>
  validator(target, (value, c) => (schema['~standard'].validate(value).issues ? c.text('no', 400) : value))
const guard = (c, next) => shop.guard(c.req.header('authorization')).then(next)
const reply = (handle) => async (c) => c.json(await handle(c.req.valid('json'), c.req.param('id')))

const account = checked('json', z.object({ email: z.string().email(), password: z.string().min(8) }))
const product = z.object({ title: z.string().min(12), stock: z.number().int().positive() })
const order = v.object({
  productId: v.pipe(v.string(), v.uuid()),
  quantity: v.pipe(v.number(), v.minValue(1)),
})

const products = new Hono()
  .post('/', guard, checked('json', product), reply(shop.createProduct))
  .get(
    '/:id',
    reply((_, id) => shop.product(id)),
  )
  .patch(
    '/:id',
    guard,
    checked('json', product.pick({ title: true })),
    reply((body, id) => shop.updateProduct(id, body)),
  )

const { fetch } = new Hono()
  .basePath('/v2')
  .onError((error, c) => c.text(error.message, error.status ?? 500))
  .post('/register', account, reply(shop.register))
  .post('/login', account, reply(shop.login))
  .route('/products', products)
  .post('/orders', guard, checked('json', order), reply(shop.createOrder))
  .post(
    '/orders/:id{[0-9a-f-]+}/cancel',
    guard,
    reply((_, id) => shop.cancelOrder(id)),
  )

serve({ fetch, port: 3000 })
