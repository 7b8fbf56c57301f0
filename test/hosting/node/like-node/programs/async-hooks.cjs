const {
  AsyncLocalStorage,
  AsyncResource,
  createHook,
  executionAsyncId,
  executionAsyncResource,
} = require('node:async_hooks')
const { EventEmitter } = require('node:events')
const channels = require('node:diagnostics_channel')
const { cases, each, outcome, wait } = require('./lib/cases.cjs')

cases({
  async 'a context goes everywhere'() {
    const storage = new AsyncLocalStorage()
    const seen = []
    const note = (where) => seen.push(`${where}: ${storage.getStore()?.id}`)
    await storage.run({ id: 1 }, async () => {
      note('run')
      await null
      note('await')
      process.nextTick(note, 'tick')
      queueMicrotask(() => note('microtask'))
      setImmediate(note, 'immediate')
      setTimeout(note, 1, 'timeout')
      require('node:fs').readFile(__filename, () => note('readFile'))
      require('node:crypto').randomBytes(1, () => note('randomBytes'))
      require('node:zlib').gzip('x', () => note('gzip'))
      require('node:dns').lookup('127.0.0.1', () => note('lookup'))
      while (seen.length < 10) await wait(5)
      note('after a timer')
    })
    for (const one of seen.sort()) console.log(one)
    console.log(storage.getStore())
  },
  'nested, left and entered': async () => {
    const storage = new AsyncLocalStorage()
    storage.run(1, () => {
      storage.run(2, () => console.log(storage.getStore()))
      console.log(
        storage.getStore(),
        storage.exit(() => storage.getStore()),
      )
    })
    storage.enterWith(3)
    await null
    console.log(storage.getStore())
    storage.disable()
    console.log(storage.getStore())
  },
  'bound functions'() {
    const storage = new AsyncLocalStorage()
    const [bound, snapshot, resource] = storage.run('x', () => [
      AsyncLocalStorage.bind(() => storage.getStore()),
      AsyncLocalStorage.snapshot(),
      new AsyncResource('OWN'),
    ])
    console.log(
      bound(),
      snapshot(() => storage.getStore()),
      resource.runInAsyncScope(() => storage.getStore()),
    )
    console.log(
      resource.emitDestroy() === resource,
      outcome(() => new AsyncResource()),
    )
  },
  async 'emitters keep that of who emits'() {
    const storage = new AsyncLocalStorage()
    const emitter = new EventEmitter()
    storage.run('listener', () => emitter.on('x', () => console.log(storage.getStore())))
    storage.run('emitter', () => emitter.emit('x'))
  },
  'what runs now': () =>
    each({
      executionAsyncId: () => typeof executionAsyncId(),
      executionAsyncResource: () => typeof executionAsyncResource(),
    }),
  channels() {
    const channel = channels.channel('own')
    const listener = (message, name) => console.log(message, name)
    console.log(channel.hasSubscribers, channels.hasSubscribers('own'))
    channels.subscribe('own', listener)
    channel.publish({ a: 1 })
    console.log(channel.hasSubscribers, channels.unsubscribe('own', listener), channel.hasSubscribers)
    const storage = new AsyncLocalStorage()
    channel.bindStore(storage, (data) => data.id)
    console.log(channel.runStores({ id: 7 }, () => storage.getStore()))
    channel.unbindStore(storage)
  },
  async 'traced calls'() {
    const traced = channels.tracingChannel('own')
    const subscribers = Object.fromEntries(
      ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((name) => [
        name,
        ({ error, result }) => console.log(name, error?.message, result),
      ]),
    )
    traced.subscribe(subscribers)
    traced.traceSync(() => 5, {})
    await traced.tracePromise(async () => 6, {})
    console.log(
      outcome(() =>
        traced.traceSync(() => {
          throw new Error('x')
        }, {}),
      ),
    )
    traced.unsubscribe(subscribers)
  },
  async 'channels of HTTP'() {
    const http = require('node:http')
    const seen = []
    const listener = (_message, name) => seen.push(name)
    const names = [
      'http.client.request.start',
      'http.client.response.finish',
      'http.server.request.start',
      'http.server.response.finish',
    ]
    for (const name of names) channels.subscribe(name, listener)
    const server = http.createServer((_request, response) => response.end('x')).listen(0, '127.0.0.1')
    await wait(5)
    await new Promise((resolve) =>
      http.get({ port: server.address().port, host: '127.0.0.1', agent: false }, (response) =>
        response.resume().on('end', resolve),
      ),
    )
    await wait(5)
    server.close()
    for (const name of names) channels.unsubscribe(name, listener)
    console.log(seen.sort())
  },
})
