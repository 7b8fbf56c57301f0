const fastify = require('fastify')
const shop = require('./shop.cjs')

const text = { type: 'string' }
const count = { type: 'integer', minimum: 1 }
const taking = (properties) => ({
  schema: { body: { type: 'object', properties, required: Object.keys(properties) } },
})
const account = taking({ email: { ...text, format: 'email' }, password: text })

async function guarded(app) {
  app.addHook('preHandler', ({ headers }) => shop.guard(headers.authorization))
  app.post('/products', taking({ title: { ...text, minLength: 12 }, stock: count }), ({ body }) =>
    shop.createProduct(body),
  )
  app.get('/products/:id', ({ params }) => shop.product(params.id))
  app.patch('/products/:id', taking({ title: text }), ({ params, body }) =>
    shop.updateProduct(params.id, body),
  )
  app.post('/orders', taking({ productId: { ...text, format: 'uuid' }, quantity: count }), ({ body }) =>
    shop.createOrder(body),
  )
  app.post('/orders/:id/cancel', ({ params }) => shop.cancelOrder(params.id))
}

void fastify()
  .post('/v2/register', account, ({ body }) => shop.register(body))
  .post('/v2/login', account, ({ body }) => shop.login(body))
  .register(guarded, { prefix: '/v2' })
  .listen({ port: 3000, host: '0.0.0.0' })
