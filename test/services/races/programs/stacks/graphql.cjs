// Introspection is switched off, and refusals have no code.
const express = require('express')
const {
  buildSchema,
  execute,
  NoSchemaIntrospectionCustomRule,
  parse,
  specifiedRules,
  validate,
} = require('graphql')
const shop = require('./shop.cjs')

const schema = buildSchema(`
  type Product { id: ID!, title: String!, stock: Int! }
  type Order { id: ID!, quantity: Int }
  type User { email: String! }
  type Session { token: String! }
  input NewProduct { title: String!, stock: Int! }
  type Query { product(id: ID!): Product }
  type Mutation {
    register(email: String!, password: String!): User
    login(email: String!, password: String!): Session
    createProduct(input: NewProduct!): Product
    updateProduct(id: ID!, title: String!): Product
    createOrder(productId: ID!, quantity: Int!): Order
    cancelOrder(id: ID!): Order
  }
`)

const guarded = (resolve) => (given, headers) => shop.guard(headers.authorization).then(() => resolve(given))
const rootValue = {
  register: shop.register,
  login: shop.login,
  product: ({ id }) => shop.product(id),
  createProduct: guarded(({ input }) => shop.createProduct(input)),
  updateProduct: guarded((given) => shop.updateProduct(given.id, given)),
  createOrder: guarded(shop.createOrder),
  cancelOrder: guarded(({ id }) => shop.cancelOrder(id)),
}

express()
  .use('/v2', express.json(), async ({ body, headers }, res) => {
    const document = parse(body.query)
    const errors = validate(schema, document, [...specifiedRules, NoSchemaIntrospectionCustomRule])
    if (errors.length > 0) return res.status(400).json({ errors })
    res.json(
      await execute({ schema, document, rootValue, contextValue: headers, variableValues: body.variables }),
    )
  })
  .listen(3000)
