import fc from 'fast-check'
import { code, oneOf, phase, some } from './source.js'

/** A function that calls its argument now or later. */
const when = oneOf('((act) => act())', 'process.nextTick', 'queueMicrotask', 'setImmediate')
const size = code`highWaterMark: ${fc.integer({ min: 1, max: 3 })}`
const chunks = oneOf(`['a']`, '[]', `['a', 'bc', 'd']`)
const failure = oneOf('null', 'null', 'null', `new Error('own')`)

const source = oneOf(
  code`stream.Readable.from(${chunks})`,
  code`((rest) => new stream.Readable({ ${size}, read() { ${when}(() => this.push(rest.shift() ?? null)) } }))(${chunks})`,
  code`stream.Readable.from((async function* () { for (const one of ${chunks}) yield await timers.setImmediate(one) })())`,
  code`stream.Readable.fromWeb(new ReadableStream({ start(c) { for (const one of ${chunks}) c.enqueue(one); ${when}(() => c.close()) } }))`,
)
const middle = oneOf(
  code`new stream.PassThrough({ ${size} })`,
  code`new stream.Transform({ ${size}, transform(data, _, done) { ${when}(() => done(${failure}, data)) } })`,
)
const sink = code`new stream.Writable({ ${size}, write(data, _, done) { me.event(\`write \${data}\`); ${when}(() => done(${failure})) } })`

const use = oneOf(
  `stream.pipeline(...all, sink, me.callback('pipeline'))`,
  `stream.promises.pipeline(...all, sink).then(me.callback('resolved'), me.callback('rejected'))`,
  '[...all, sink].reduce((a, b) => a.pipe(b))',
  `void (async () => { for await (const data of all.reduce((a, b) => a.pipe(b))) me.event(\`data \${data}\`) })().catch(me.callback('throws'))`,
)
const disturbance = code`${when}(() => ${oneOf('all[0].pause()', 'all[0].resume()', 'all[0].destroy()', 'sink.destroy()')})`

/** Streams in memory, with back pressure, errors and pipelines. */
export const streams = code`const me = strand('streams #')
if (has('client')) await from(${phase}, () => {
  const all = [${source}, ${some(middle, 2, ', ')}].map((one, i) => me.watch(one, \`stream \${i}\`, 'end finish drain error close'))
  const sink = me.watch(${sink}, 'sink', 'finish drain error close')
  ;${use}; ${some(disturbance, 2)}
})`
