const hooks = require('node:perf_hooks')
const { cases, each, outcome, wait } = require('./lib/cases.cjs')
const { performance, PerformanceObserver } = hooks

cases({
  async 'marks and measures'() {
    const mark = performance.mark('a', { detail: { x: 1 } })
    console.log(
      mark.constructor.name,
      mark.name,
      mark.entryType,
      mark.duration,
      mark.detail,
      typeof mark.startTime,
    )
    await wait(2)
    performance.mark('b')
    const measure = performance.measure('a to b', 'a', 'b')
    console.log(
      measure.constructor.name,
      measure.duration > 0,
      measure.detail,
      measure instanceof PerformanceEntry,
    )
    console.log(performance.getEntries().map(({ name, entryType }) => [name, entryType]))
    console.log(performance.getEntriesByName('a').length, performance.getEntriesByType('measure').length)
    performance.clearMarks('a')
    performance.clearMeasures()
    console.log(performance.getEntries().length, Object.keys(mark.toJSON()))
    performance.clearMarks()
  },
  'wrong measures': () =>
    each({
      'a missing mark': () => performance.measure('x', 'none'),
      'a mark without a name': () => performance.mark(),
      'a time before the start': () => performance.mark('x', { startTime: -1 }),
      'options without a start': () => performance.measure('x', {}).name,
    }),
  async observers() {
    const seen = []
    const observer = new PerformanceObserver((list, self) =>
      seen.push([list.getEntries().map(({ name }) => name), self === observer]),
    )
    observer.observe({ entryTypes: ['mark', 'measure'] })
    performance.mark('one')
    performance.mark('two')
    console.log(seen.length)
    await wait(5)
    console.log(...seen)
    observer.disconnect()
    await each({
      'nothing to observe': () => observer.observe({}),
      'no function': () => new PerformanceObserver(5),
      'both kinds': () => observer.observe({ type: 'mark', entryTypes: ['mark'] }),
      supported: () => PerformanceObserver.supportedEntryTypes.includes('mark'),
    })
  },
  clocks: () =>
    each({
      now: () => typeof performance.now(),
      timeOrigin: () => Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 1000,
      nodeTiming: () => performance.nodeTiming.name,
      toJSON: () => Object.keys(performance.toJSON()).sort(),
      eventLoopUtilization: () => Object.keys(performance.eventLoopUtilization()),
      timerify: () => performance.timerify((a) => a + 1)(1),
      'one object': () => hooks.performance === globalThis.performance,
    }),
  async histograms() {
    const histogram = hooks.createHistogram()
    for (const value of [1, 2, 3, 1000]) histogram.record(value)
    console.log(
      histogram.min,
      histogram.max,
      histogram.mean,
      histogram.percentile(50),
      histogram.count,
      histogram.exceeds,
    )
    console.log(
      outcome(() => histogram.record(0)),
      outcome(() => histogram.record('x')),
    )
    const delay = hooks.monitorEventLoopDelay({ resolution: 10 })
    console.log(delay.enable(), delay.enable(), typeof delay.mean, delay.disable(), delay.disable())
  },
})
