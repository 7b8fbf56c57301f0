import fc from 'fast-check'
import { code, phase, type Source } from './source.js'

/** The time at which a block would run if code took no time, ms, and which block has set the timers for each later time. */
interface Clock {
  readonly now: number
  readonly setBy: Map<number, string>
  /** The path from the first block to this one. */
  readonly block: string
}
type Block = (clock: Clock) => string
type Statement = (clock: Clock, place: number) => string

const inside = (clock: Clock, place: number, delay = 0): Clock => ({
  ...clock,
  now: clock.now + delay,
  block: `${clock.block}.${place}`,
})

/** Statements that run a block, `$`, without a delay. */
const PROMISES = [
  'process.nextTick(() => { $ })',
  'Promise.resolve().then(() => { $ })',
  'queueMicrotask(() => { $ })',
  'void (async () => { await null; await null; $ })()',
  'void (async () => Promise.resolve())().then(() => { $ })',
  'Promise.reject(new Error()).finally(() => log(#)).catch(() => { $ })',
  'Promise.all([null, new Promise(process.nextTick)]).then(() => { $ })',
  'void (async () => { for await (const _ of [1]) { $ } })()',
  'timers.setTimeout(1, null, { signal: AbortSignal.abort() }).catch(() => { $ })',
  'timers.setImmediate(null, { signal: AbortSignal.abort() }).catch(() => { $ })',
  '{ const c = new AbortController(); timers.setTimeout(999, null, c).catch(() => { $ }); c.abort() }',
  '{ const c = new AbortController(); timers.setInterval(999, null, c).next().catch(() => { $ }); c.abort() }',
]
const IMMEDIATES = [
  'setImmediate(() => { $ })',
  'last = setImmediate(() => { $ })',
  'clearImmediate(last); $',
  'timers.setImmediate().then(() => { $ })',
  'timers.scheduler.yield().then(() => { $ })',
  'timers.setImmediate(null, new AbortController()).then(() => { $ })',
  '{ const { port1, port2 } = new MessageChannel(); port1.once("message", () => { $ }); port2.postMessage(1) }',
  '{ const { port1, port2 } = new MessageChannel(); port1.on("message", (n) => { event(`#.${n}`); if (n === 2) { port1.close(); $ } }); port2.postMessage(1); port2.postMessage(2) }',
]
/** Statements that run a block after one delay, `@`, or after two. */
const TIMERS = [
  [1, 'setTimeout(() => { $ }, @)'],
  [1, 'timer = setTimeout(() => { $ }, @)'],
  [1, 'setTimeout(() => { clearTimeout(timer); $ }, @)'],
  [1, 'timers.setTimeout(@).then(() => { $ })'],
  [1, 'timers.setTimeout(@, null, new AbortController()).then(() => { $ })'],
  [1, 'timers.scheduler.wait(@).then(() => { $ })'],
  [1, '{ const signal = AbortSignal.timeout(@); atEnd(() => signal); signal.onabort = () => { $ } }'],
  [1, '{ const t = setTimeout(() => { $ }, @); process.nextTick(() => t.refresh()) }'],
  [2, '{ let n = 0; const t = setInterval(() => { event(#); if (++n === 2) { clearInterval(t); $ } }, @) }'],
  [2, '{ let n = 0; const t = setTimeout(() => { event(#); if (++n === 1) t.refresh(); else { $ } }, @) }'],
  [
    2,
    'void (async () => { let n = 0; for await (const _ of timers.setInterval(@)) { event(#); if (++n === 2) break } $ })()',
  ],
] as const

const fill = (frame: string, body: string): string =>
  frame.replace('$ ', () => `${body} `).replace(/\$$/, () => body)

/** Returns a delay whose timers are not due together with those of another block. In plain Node, microseconds would decide between them. */
function freeDelay({ now, setBy, block }: Clock, wanted: number, times: number): number {
  for (let delay = wanted; ; delay++) {
    const owner = `${block}: ${delay}`
    const due = Array.from({ length: times }, (_, i) => now + (i + 1) * delay)
    if (due.some((at) => (setBy.get(at) ?? owner) !== owner)) continue
    for (const at of due) setBy.set(at, owner)
    return delay
  }
}

function blockOf(depth: number, frames: readonly string[], hasTimers: boolean): fc.Arbitrary<Block> {
  if (depth === 0) return fc.constant(() => 'log(#)')
  const inner = blockOf(depth - 1, frames, hasTimers)
  const atOnce = fc.tuple(fc.constantFrom(...frames), inner).map(
    ([frame, body]): Statement =>
      (clock, place) =>
        fill(frame, body(inside(clock, place))),
  )
  const later = fc
    .tuple(fc.constantFrom(...TIMERS), fc.integer({ min: 1, max: 2 }), inner)
    .map(([[times, frame], wanted, body]): Statement => (clock, place) => {
      const delay = freeDelay(clock, wanted, times)
      return fill(frame.replace('@', `ms(${delay})`), body(inside(clock, place, times * delay)))
    })
  return fc
    .array(hasTimers ? fc.oneof(atOnce, later) : atOnce, { maxLength: 3 })
    .map((all) => (clock) => ['log(#)', ...all.map((one, i) => one(clock, i))].join('; '))
}

function programOf(block: fc.Arbitrary<Block>): Source {
  const body = block.map((render) => {
    const setBy = new Map<number, string>()
    const text = render({ now: 0, setBy, block: '' })
    return `() => { ${text}; return timers.setTimeout(ms(${Math.max(0, ...setBy.keys()) + 1})) }`
  })
  return code`const { log, event } = strand('loop #')
let last, timer
if (has('client')) await from(${phase}, ${body})`
}

/** Ticks, promises, immediates and message ports. */
export const promises = programOf(blockOf(3, [...PROMISES, ...IMMEDIATES], false))

/** The same with timers. */
export const timers = programOf(blockOf(3, [...PROMISES.slice(0, 4), ...IMMEDIATES], true))
