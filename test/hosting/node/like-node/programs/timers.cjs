const { promisify } = require('node:util')
const {
  setTimeout: sleep,
  setInterval: every,
  setImmediate: soon,
  scheduler,
} = require('node:timers/promises')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

const order = []
const note = (what) => () => order.push(what)
const printOrder = () => console.log(order.splice(0).join(' '))

cases({
  async 'what runs first'() {
    setTimeout(note('timeout 1'), 1)
    setTimeout(note('timeout 20'), 20)
    setImmediate(note('immediate'))
    process.nextTick(note('tick'))
    queueMicrotask(note('microtask'))
    Promise.resolve().then(note('promise'))
    process.nextTick(note('tick 2'))
    note('now')()
    await wait(40)
    console.log(order.filter((what) => !/immediate|timeout 1/.test(what)).join(' '))
    order.length = 0
  },
  async 'what runs first in an immediate'() {
    setImmediate(() => {
      setTimeout(note('timeout'), 0)
      setImmediate(note('next immediate'))
      process.nextTick(() => {
        note('tick')()
        Promise.resolve().then(note('promise of a tick'))
        process.nextTick(note('tick of a tick'))
      })
      Promise.resolve().then(() => {
        note('promise')()
        process.nextTick(note('tick of a promise'))
        queueMicrotask(note('microtask of a promise'))
      })
    })
    setImmediate(note('second immediate'))
    await wait(20)
    console.log(order.filter((what) => what !== 'timeout').join(', '))
    order.length = 0
  },
  async 'ticks and promises between two timers'() {
    for (const name of ['a', 'b'])
      setTimeout(() => {
        note(name)()
        process.nextTick(note(`${name} tick`))
        Promise.resolve().then(note(`${name} promise`))
      }, 10)
    await wait(30)
    printOrder()
  },
  async 'timers of one length run in their order'() {
    const timer = setTimeout(note('first'), 10)
    setTimeout(note('second'), 10)
    setTimeout(note('third'), 10)
    timer.refresh()
    await wait(30)
    printOrder()
  },
  async 'a timer is cleared by one that is due at the same time'() {
    setTimeout(() => {
      note('first')()
      clearTimeout(second)
    }, 10)
    const second = setTimeout(note('second'), 10)
    await wait(30)
    printOrder()
  },
  async 'immediates that are cleared, and made, by an immediate'() {
    setImmediate(() => {
      note('first')()
      clearImmediate(second)
      setImmediate(note('fourth'))
    })
    const second = setImmediate(note('second'))
    setImmediate(note('third'))
    await wait(10)
    printOrder()
  },
  async 'arguments, and what they are called on'() {
    await new Promise((resolve) => {
      setTimeout(
        function (...given) {
          console.log(given, this instanceof timer.constructor, this === timer)
          resolve()
        },
        1,
        'a',
        2,
      )
      const timer = setTimeout(() => {}, 1)
    })
    const immediate = setImmediate(() => {})
    console.log(
      immediate.constructor.name,
      immediate.hasRef(),
      typeof immediate.unref,
      typeof immediate[Symbol.toPrimitive],
    )
    clearImmediate(immediate)
  },
  'what a timer offers'() {
    const timer = setTimeout(() => {}, 5)
    console.log(
      timer.constructor.name,
      timer.hasRef(),
      timer.unref() === timer,
      timer.hasRef(),
      timer.ref().hasRef(),
    )
    console.log(typeof +timer, timer.refresh() === timer, timer.close() === timer)
    console.log('_idleTimeout' in timer, '_onTimeout' in timer, '_repeat' in timer, timer._destroyed)
    console.log(timer._idleTimeout)
    const interval = setInterval(() => {}, 5)
    console.log(interval.constructor.name, interval._repeat)
    clearInterval(interval)
  },
  async 'cleared by number, by text, and by the wrong function'() {
    clearTimeout(+setTimeout(note('number'), 5))
    clearTimeout(`${+setTimeout(note('text'), 5)}`)
    clearInterval(setTimeout(note('interval'), 5))
    clearTimeout(setInterval(note('timeout'), 5))
    await wait(20)
    printOrder()
  },
  'what else can be cleared'() {
    for (const what of [
      undefined,
      null,
      false,
      true,
      0,
      -1,
      12345,
      NaN,
      '',
      'x',
      {},
      [],
      () => {},
      Symbol('s'),
      1n,
    ]) {
      clearTimeout(what)
      clearInterval(what)
    }
    clearImmediate()
    clearImmediate(null)
    console.log('nothing happened')
  },
  'no function': () =>
    each({
      'setTimeout()': () => setTimeout(),
      'setTimeout(text)': () => setTimeout('x', 1),
      'setInterval(null)': () => setInterval(null, 1),
      'setImmediate({})': () => setImmediate({}),
      'queueMicrotask()': () => queueMicrotask(),
      'nextTick(1)': () => process.nextTick(1),
    }),
  async 'strange delays run soon'() {
    const real = process.emitWarning
    process.emitWarning = (warning, kind) => /Overflow/.test(kind) && console.log(kind, warning)
    for (const ms of [-5, NaN, 'x', undefined, null, 2 ** 31, Infinity, '3', 0.5, {}])
      setTimeout(note(String(ms)), ms)
    process.emitWarning = real
    await wait(50)
    console.log(order.sort().join(' '))
    order.length = 0
  },
  async intervals() {
    let times = 0
    await new Promise((resolve) => {
      const interval = setInterval(
        (what) => {
          note(`${what}${times}`)()
          if (++times < 3) return
          clearInterval(interval)
          resolve()
        },
        2,
        'time ',
      )
    })
    await wait(10)
    printOrder()
  },
  async 'an interval that is cleared and refreshed in its own call'() {
    const interval = setInterval(() => {
      note('ran')()
      clearInterval(interval)
      interval.refresh()
    }, 2)
    await wait(20)
    clearInterval(interval)
    printOrder()
  },
  async 'a timeout that refreshes itself'() {
    let times = 0
    const timer = setTimeout(() => {
      note(`ran ${++times}`)()
      if (times < 3) timer.refresh()
    }, 2)
    await wait(40)
    printOrder()
  },
  async 'timers as promises'() {
    await each({
      value: () => sleep(1, 'value'),
      immediate: () => soon('value'),
      promisified: () => promisify(setTimeout)(1, 'value'),
      'promisified immediate': () => promisify(setImmediate)('value'),
      wait: () => scheduler.wait(1),
      yield: () => scheduler.yield(),
    })
  },
  async 'timers as promises, called wrongly'() {
    await each({
      'delay is no number': () => sleep('x'),
      'no options': () => sleep(1, 'value', 'options'),
      'no signal': () => sleep(1, 'value', { signal: 'no' }),
      'ref is no boolean': () => sleep(1, 'value', { ref: 'no' }),
      'options of immediate': () => soon('value', 1),
    })
  },
  async 'aborted promises of timers'() {
    const controller = new AbortController()
    const { signal } = controller
    const waiting = [sleep(50, 1, { signal }), soon(1, { signal }), scheduler.wait(50, { signal })].map(
      (one) => one.catch(described),
    )
    controller.abort(new Error('enough'))
    for (const one of await Promise.all(waiting)) console.log(one)
    console.log(await outcome(() => sleep(1, 1, { signal })))
    console.log(await outcome(() => sleep(1, 1, { signal: AbortSignal.abort() })))
  },
  async 'an interval as an iterator'() {
    let times = 0
    for await (const value of every(2, 'tick')) {
      note(value)()
      if (++times === 3) break
    }
    printOrder()
    const controller = new AbortController()
    try {
      for await (const value of every(2, 'tock', { signal: controller.signal })) {
        note(value)()
        controller.abort()
      }
    } catch (error) {
      console.log(described(error))
    }
    printOrder()
  },
  async 'an iterator of intervals gives what was missed'() {
    const ticks = every(2, 'tick')
    await ticks.next()
    await wait(30)
    for (let i = 0; i < 4; i++)
      note((await Promise.race([ticks.next(), sleep(1000, { value: 'late' })])).value)()
    await ticks.return()
    printOrder()
  },
  async 'a disposed timer'() {
    const timer = setTimeout(note('ran'), 1)
    timer[Symbol.dispose]()
    await wait(5)
    console.log(order.length, typeof setImmediate(() => {})[Symbol.dispose])
  },
  async 'an error in a timer does not stop the others'() {
    process.once('uncaughtException', (error, origin) => note(`${error.message} ${origin}`)())
    setTimeout(() => {
      process.nextTick(note('tick'))
      Promise.resolve().then(note('promise'))
      throw new Error('thrown')
    }, 5)
    setTimeout(note('other'), 5)
    await wait(20)
    printOrder()
  },
})
