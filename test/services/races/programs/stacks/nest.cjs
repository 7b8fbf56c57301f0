// The decorators are applied as the compiler of TypeScript applies them.
require('reflect-metadata')
const {
  Body,
  Controller,
  Get,
  Module,
  Param,
  Patch,
  Post,
  UseGuards,
  ValidationPipe,
} = require('@nestjs/common')
const { NestFactory } = require('@nestjs/core')
const { IsEmail, IsInt, IsOptional, IsString, IsUUID, Min, MinLength } = require('class-validator')
const shop = require('./shop.cjs')

function dto(fields) {
  class Dto {}
  for (const [name, all] of Object.entries(fields)) for (const decorate of all) decorate(Dto.prototype, name)
  return Dto
}

class Shop {}
const guard = UseGuards({
  canActivate: (context) =>
    shop.guard(context.switchToHttp().getRequest().headers.authorization).then(() => true),
})

function handle(name, decorators, type, handler) {
  Shop.prototype[name] = handler
  Reflect.defineMetadata('design:paramtypes', [type, String], Shop.prototype, name)
  Body()(Shop.prototype, name, 0)
  Param('id')(Shop.prototype, name, 1)
  Reflect.decorate(decorators, Shop.prototype, name, Object.getOwnPropertyDescriptor(Shop.prototype, name))
}

const account = dto({ email: [IsEmail()], password: [IsString(), MinLength(8)] })
const product = dto({ title: [IsString(), MinLength(12)], stock: [IsInt(), Min(1)], note: [IsOptional()] })
const order = dto({ productId: [IsUUID()], quantity: [IsInt(), Min(1)] })

handle('a', [Post('register')], account, (body) => shop.register(body))
handle('b', [Post('login')], account, (body) => shop.login(body))
handle('c', [Post('products'), guard], product, (body) => shop.createProduct(body))
handle('d', [Get('products/:id')], Object, (_, id) => shop.product(id))
handle('e', [Patch('products/:id'), guard], dto({ title: [IsString()] }), (body, id) =>
  shop.updateProduct(id, body),
)
handle('f', [Post('orders'), guard], order, (body) => shop.createOrder(body))
handle('g', [Post('orders/:id/cancel'), guard], Object, (_, id) => shop.cancelOrder(id))
Controller()(Shop)

class App {}
Module({ controllers: [Shop] })(App)

void NestFactory.create(App, { logger: false }).then((app) =>
  app
    .setGlobalPrefix('v2')
    .useGlobalPipes(new ValidationPipe({ disableErrorMessages: true }))
    .listen(3000),
)
