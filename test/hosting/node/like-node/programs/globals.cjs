const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

cases({
  signals: async () => {
    const controller = new AbortController()
    controller.signal.addEventListener(
      'abort',
      (event) => console.log(event.type, event.target === controller.signal),
      { once: true },
    )
    controller.signal.onabort = () => console.log('onabort')
    controller.abort()
    controller.abort('again')
    console.log(controller.signal.aborted, described(controller.signal.reason))
    await each({
      throwIfAborted: () => controller.signal.throwIfAborted(),
      'abort(reason)': () => AbortSignal.abort('reason').reason,
      any: () => AbortSignal.any([new AbortController().signal, AbortSignal.abort(5)]).reason,
      timeout: async () => {
        const signal = AbortSignal.timeout(5)
        await new Promise((resolve) => signal.addEventListener('abort', resolve))
        return described(signal.reason)
      },
      'timeout(-1)': () => AbortSignal.timeout(-1),
      'timeout in any': async () => {
        const signal = AbortSignal.any([AbortSignal.timeout(5)])
        await new Promise((resolve) => signal.addEventListener('abort', resolve))
        return signal.reason.name
      },
    })
  },
  clones: () =>
    each({
      kinds: () =>
        structuredClone({
          date: new Date(0),
          map: new Map([[1, new Set([2])]]),
          error: described(new Error('x')),
          buffer: new Uint8Array([1]),
        }),
      circles: () => {
        const one = { name: 'one' }
        one.self = one
        const clone = structuredClone(one)
        return [clone.self === clone, clone !== one]
      },
      'a function': () => structuredClone(() => {}),
      'a class': () => structuredClone(new (class Shop {})()).constructor.name,
      transfer: () => {
        const bytes = new ArrayBuffer(5)
        return [structuredClone(bytes, { transfer: [bytes] }).byteLength, bytes.byteLength]
      },
      nothing: () => structuredClone(),
    }),
  async 'messages between ports'() {
    const { port1, port2 } = new MessageChannel()
    port2.on('message', (message) => console.log('message', message))
    port2.on('close', () => console.log('close'))
    port1.postMessage({ a: 1 })
    port1.postMessage(new Map([[1, 2]]))
    console.log('sent')
    await wait(10)
    port1.close()
    await wait(10)
  },
  async 'messages to an onmessage'() {
    const { port1, port2 } = new MessageChannel()
    const order = []
    port2.onmessage = ({ data }) => {
      order.push(data)
      if (data === 2) port2.close()
    }
    port1.postMessage(1)
    port1.postMessage(2)
    queueMicrotask(() => order.push('microtask'))
    await wait(10)
    console.log(order)
  },
  async 'a broadcast'() {
    const [one, other] = [new BroadcastChannel('own'), new BroadcastChannel('own')]
    other.onmessage = ({ data }) => console.log('heard', data)
    one.postMessage('x')
    await wait(10)
    one.close()
    other.close()
    console.log(outcome(() => one.postMessage('y')))
  },
  'what is there': () =>
    each({
      navigator: () => [typeof navigator, globalThis.navigator?.language],
      global: () => [global === globalThis, Object.prototype.toString.call(globalThis)],
      'names of its own': () => {
        globalThis.own = 5
        return [own, 'own' in globalThis, delete globalThis.own, typeof own]
      },
      enumerable: () =>
        Object.keys(globalThis)
          .filter((name) => !/^__|navigator|Storage|crypto|own|counted/.test(name))
          .sort(),
      DOMException: () => described(new DOMException('message', 'DataCloneError')),
      Event: () => new Event('x').type,
      queueMicrotask: () => new Promise((resolve) => queueMicrotask(() => resolve('ran'))),
      reportError: () => typeof reportError,
      WebSocket: () => typeof WebSocket,
    }),
  async 'a microtask that throws'() {
    process.once('uncaughtException', (error) => console.log('uncaught', error.message))
    queueMicrotask(() => {
      throw new Error('of a microtask')
    })
    queueMicrotask(() => console.log('next'))
    await wait(5)
  },
  'weak references': () => {
    const kept = { a: 1 }
    const reference = new WeakRef(kept)
    const registry = new FinalizationRegistry(() => console.log('never'))
    console.log(
      reference.deref() === kept,
      reference instanceof WeakRef,
      registry.register(kept, 1, kept),
      registry.unregister(kept),
    )
    console.log(
      outcome(() => new WeakRef(5)),
      outcome(() => registry.register(kept, kept)),
      Object.prototype.toString.call(reference),
    )
  },
  'stacks of errors'() {
    function inner() {
      return new Error('with a stack')
    }
    const lines = inner().stack.split('\n')
    console.log(lines[0], /at inner \(.*globals.cjs:\d+:\d+\)/.test(lines[1]), lines.length > 2)
    const target = {}
    Error.captureStackTrace(target, inner)
    console.log(typeof target.stack)
    Error.prepareStackTrace = (_error, frames) =>
      frames.map((frame) => [
        frame.getFunctionName(),
        typeof frame.getLineNumber(),
        frame.getFileName()?.endsWith('globals.cjs'),
      ])[0]
    console.log(inner().stack)
    delete Error.prepareStackTrace
    console.log(typeof inner().stack)
  },
  async WebAssembly() {
    const code = new Uint8Array([
      0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 127, 3, 2, 1, 0, 7, 5, 1, 1, 102, 0, 0, 10, 6, 1, 4, 0,
      65, 42, 11,
    ])
    const { instance, module } = await WebAssembly.instantiate(code)
    console.log(instance.exports.f(), module instanceof WebAssembly.Module, WebAssembly.validate(code))
    console.log((await outcome(() => WebAssembly.compile(new Uint8Array([1])))).slice(0, 12))
  },
})
