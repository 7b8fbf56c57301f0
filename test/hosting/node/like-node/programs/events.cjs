const events = require('node:events')
const { EventEmitter, once, on } = events
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

cases({
  'order and arguments'() {
    const emitter = new EventEmitter()
    emitter.on('a', (...given) => console.log('second', given))
    emitter.prependListener('a', () => console.log('first'))
    emitter.once('a', function () {
      console.log('once', this === emitter)
    })
    console.log(emitter.emit('a', 1, 2), emitter.emit('a'), emitter.emit('b'))
    console.log(emitter.eventNames(), emitter.listenerCount('a'), emitter.listeners('a').length)
  },
  'errors without a listener': () =>
    each({
      'an error': () => new EventEmitter().emit('error', new RangeError('x')),
      'no error': () => new EventEmitter().emit('error', { a: 1 }),
      nothing: () => new EventEmitter().emit('error'),
      'no function': () => new EventEmitter().on('x', 5),
      'a strange limit': () => new EventEmitter().setMaxListeners(-1),
    }),
  async 'awaited events'() {
    const emitter = new EventEmitter()
    process.nextTick(() => emitter.emit('x', 1, 2))
    console.log(await once(emitter, 'x'))
    process.nextTick(() => emitter.emit('error', new Error('broken')))
    console.log(await outcome(() => once(emitter, 'x')))
    console.log(await outcome(() => once(emitter, 'x', { signal: AbortSignal.abort() })))
    setTimeout(() => ['a', 'b', 'c'].forEach((each) => emitter.emit('y', each)), 1)
    for await (const [value] of on(emitter, 'y')) {
      console.log(value)
      if (value === 'c') break
    }
    console.log(emitter.listenerCount('y'))
    const controller = new AbortController()
    setTimeout(() => controller.abort(), 1)
    try {
      for await (const _ of on(emitter, 'y', { signal: controller.signal }));
    } catch (error) {
      console.log(described(error))
    }
  },
  async 'rejections of listeners'() {
    const emitter = new EventEmitter({ captureRejections: true })
    emitter.on('x', async () => {
      throw new Error('of a listener')
    })
    emitter.on('error', (error) => console.log('error', error.message))
    emitter.emit('x')
    await wait(1)
  },
  async 'too many listeners'() {
    const seen = new Promise((resolve) => process.once('warning', resolve))
    const emitter = new EventEmitter()
    for (let i = 0; i < 11; i++) emitter.on('x', () => {})
    const warning = await Promise.race([seen, wait(20)])
    console.log(described(warning), warning?.count, warning?.type, warning?.emitter === emitter)
    console.log(
      events.defaultMaxListeners,
      emitter.getMaxListeners(),
      events.getMaxListeners(new EventTarget()),
    )
  },
  'a default of its own'() {
    events.defaultMaxListeners = 2
    console.log(new EventEmitter().getMaxListeners())
    events.defaultMaxListeners = 10
    console.log(outcome(() => (events.defaultMaxListeners = -5)))
  },
  'event targets'() {
    const target = new EventTarget()
    const listener = {
      handleEvent: (event) => console.log(event.type, event instanceof Event, event.defaultPrevented),
    }
    target.addEventListener('x', listener, { once: true })
    target.addEventListener('x', (event) => event.preventDefault())
    console.log(
      target.dispatchEvent(new Event('x', { cancelable: true })),
      target.dispatchEvent(new Event('x')),
    )
    const event = new CustomEvent('y', { detail: 5 })
    console.log(event.detail, event.bubbles, event.target, typeof event.timeStamp)
    console.log(outcome(() => target.dispatchEvent('x')))
  },
  async 'an event target whose listener throws'() {
    process.once('uncaughtException', (error) => console.log('uncaught', error.message))
    const target = new EventTarget()
    target.addEventListener('x', () => {
      throw new Error('of a listener')
    })
    target.addEventListener('x', () => console.log('next listener'))
    console.log(target.dispatchEvent(new Event('x')))
    await wait(1)
  },
  'static functions'() {
    console.log(
      events === EventEmitter,
      events.once === once,
      events.errorMonitor,
      events.captureRejectionSymbol,
    )
    const emitter = new EventEmitter()
    emitter.on(events.errorMonitor, (error) => console.log('monitor', error.message))
    console.log(outcome(() => emitter.emit('error', new Error('watched'))))
    console.log(events.getEventListeners(emitter, 'x'), events.listenerCount(emitter, events.errorMonitor))
    const disposable = events.addAbortListener(new AbortController().signal, () => {})
    console.log(typeof disposable[Symbol.dispose])
  },
})
