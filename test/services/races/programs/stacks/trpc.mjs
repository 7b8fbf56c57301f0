import { initTRPC, TRPCError } from '@trpc/server'
import { createHTTPServer } from '@trpc/server/adapters/standalone'
import superjson from 'superjson'
import { z } from 'zod'
import shop from './shop.cjs'

const CODES = { 400: 'BAD_REQUEST', 401: 'UNAUTHORIZED', 404: 'NOT_FOUND', 409: 'CONFLICT' }
const t = initTRPC.create({ transformer: superjson })
const open = t.procedure.use(async ({ next }) => {
  const result = await next()
  const code = CODES[result.error?.cause?.status]
  if (code !== undefined) throw new TRPCError({ code, message: result.error.message })
  return result
})
const guarded = open.use(({ ctx, next }) => shop.guard(ctx.authorization).then(() => next()))

const account = z.object({ email: z.email(), password: z.string().min(8) })
const byId = z.object({ id: z.uuid() })
const product = z.object({ title: z.string().min(12), stock: z.int().positive(), since: z.date() })
const order = z.object({ productId: z.uuid(), quantity: z.int().min(1) })

const router = t.router({
  register: open.input(account).mutation(({ input }) => shop.register(input)),
  login: open.input(account).mutation(({ input }) => shop.login(input)),
  products: t.router({
    create: guarded.input(product).mutation(({ input }) => shop.createProduct(input)),
    get: open.input(byId).query(({ input }) => shop.product(input.id)),
    update: guarded
      .input(byId)
      .input(product.pick({ title: true }))
      .mutation(({ input }) => shop.updateProduct(input.id, input)),
  }),
  orders: {
    create: guarded.input(order).mutation(({ input }) => shop.createOrder(input)),
    cancel: guarded.input(byId).mutation(({ input }) => shop.cancelOrder(input.id)),
  },
})

createHTTPServer({ router, basePath: '/v2/', createContext: ({ req }) => req.headers }).listen(3000)
