const express = require('express')
const Joi = require('joi')
const shop = require('./shop.cjs')

const reply = (handle) => async (req, res) => res.json(await handle(req))
const guard = (req, res, next) => shop.guard(req.headers.authorization).then(next)
const validate = (schemas) => (req, res, next) =>
  schemas.body.validate(req.body).error ? res.sendStatus(400) : next()

const product = Joi.object({ title: Joi.string().min(12).required(), stock: Joi.number().min(1).required() })

const products = express
  .Router()
  .post(
    '/',
    guard,
    validate({ body: product }),
    reply((req) => shop.createProduct(req.body)),
  )
  .get(
    '/:id',
    reply((req) => shop.product(req.params.id)),
  )
  .patch(
    '/:id',
    guard,
    reply((req) => shop.updateProduct(req.params.id, { title: req.body.title })),
  )

const order = express.Router({ mergeParams: true }).post(
  '/cancel',
  guard,
  reply((req) => shop.cancelOrder(req.params.id)),
)

const api = express()
  .post(
    '/register',
    reply((req) => shop.register({ email: req.body.email, password: req.body.password })),
  )
  .post('/login', async (req, res) => {
    const { email, password } = req.body
    res.json(await shop.login({ email, password }))
  })
  .use('/products', products)
  .post('/orders', guard, async (req, res) => {
    const sent = req.body
    res.json(await shop.createOrder({ productId: sent.productId, quantity: sent.quantity }))
  })
  .use('/orders/:id', order)

const report = ({ status = 500, message }, _req, res, _next) => res.status(status).json({ message })

express().use(express.json()).use('/v2', api).use(report).listen(3000)
