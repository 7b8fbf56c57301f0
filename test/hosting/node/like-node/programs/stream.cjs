const stream = require('node:stream')
const { PassThrough, Readable, Transform, Writable, Duplex, finished, pipeline } = stream
const { pipeline: piped, finished: done } = require('node:stream/promises')
const consumers = require('node:stream/consumers')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

const told = 'open ready data readable drain pause resume pipe unpipe finish end close error'.split(' ')

/** Prints the events of a stream in their order. */
function watched(name, one) {
  const emit = one.emit.bind(one)
  one.emit = (event, ...given) => {
    if (told.includes(event))
      console.log(
        name,
        event,
        ...given.map((each) =>
          each instanceof Error
            ? described(each)
            : typeof each === 'object' && !Buffer.isBuffer(each)
              ? ''
              : String(each),
        ),
      )
    return emit(event, ...given)
  }
  return one
}

cases({
  async 'a pipeline from begin to end'() {
    const up = new Transform({ transform: (part, _, next) => next(null, String(part).toUpperCase()) })
    const parts = []
    const sink = new Writable({ write: (part, _, next) => (parts.push(String(part)), setImmediate(next)) })
    await piped(watched('from', Readable.from(['a', 'b'])), watched('up', up), watched('to', sink))
    console.log(parts)
  },
  async 'a pipeline that fails in the middle'() {
    const broken = new Transform({ transform: (_part, _, next) => next(new Error('cannot')) })
    const [from, to] = [watched('from', Readable.from(['a', 'b'])), watched('to', new PassThrough())]
    pipeline(from, watched('broken', broken), to, (error) => console.log('called back', described(error)))
    await wait(5)
    console.log(from.destroyed, broken.destroyed, to.destroyed)
  },
  async 'a reader that goes away'() {
    const from = watched('from', Readable.from(['a', 'b', 'c']))
    for await (const part of from) {
      console.log('got', part)
      break
    }
    await wait(1)
    console.log(from.destroyed)
  },
  async 'a stream that ends too early'() {
    const through = watched('through', new PassThrough())
    const waits = outcome(() => done(through))
    through.write('a')
    through.destroy()
    console.log(await waits)
    finished(
      new PassThrough().destroy(new Error('own')).on('error', () => {}),
      (error) => console.log(described(error)),
    )
    await wait(1)
  },
  async 'writes after the end'() {
    const sink = new Writable({ write: (_part, _, next) => next() })
    sink.on('error', (error) => console.log('event', described(error)))
    sink.end('last')
    sink.write('more', (error) => console.log('callback', described(error)))
    await wait(1)
    sink.end((error) => console.log('end again', described(error)))
    await wait(1)
  },
  async 'how much is ahead'() {
    const sink = watched(
      'sink',
      new Writable({ highWaterMark: 3, write: (_part, _, next) => setTimeout(next, 1) }),
    )
    console.log(sink.write('ab'), sink.write('cd'), sink.writableLength, sink.writableNeedDrain)
    await wait(20)
    console.log(sink.writableLength)
    console.log(stream.getDefaultHighWaterMark(true), new Readable().readableObjectMode)
  },
  async 'reads of a size'() {
    const from = new Readable({ read() {} })
    from.push('abcdef')
    from.push(null)
    await new Promise((resolve) => from.once('readable', resolve))
    console.log(String(from.read(4)), from.readableLength, from.read(4)?.toString(), from.read())
    await wait(1)
    console.log(from.readableEnded)
  },
  async 'corked writes'() {
    const sink = new Writable({ writev: (parts, next) => (console.log(parts.length), next()) })
    sink.cork()
    sink.write('a')
    sink.write('b')
    process.nextTick(() => sink.uncork())
    await wait(1)
  },
  'objects and text': () =>
    each({
      'no object': () => new Writable({ write() {} }).write({}),
      null: () => new Writable({ write() {} }).write(null),
      'unknown encoding': () => new Writable({ write() {} }).write('x', 'nothing'),
      text: () => consumers.text(Readable.from(['a', 'é'])),
      json: () => consumers.json(Readable.from(['{"a":', '1}'])),
      'broken json': () => outcome(() => consumers.json(Readable.from(['{a']))),
      buffer: () => consumers.buffer(Readable.from([Buffer.from('x')])),
      arrayBuffer: async () => (await consumers.arrayBuffer(Readable.from([Buffer.from('x')]))).byteLength,
    }),
  operators: () =>
    each({
      map: () =>
        Readable.from([1, 2, 3])
          .map((n) => n * 2)
          .toArray(),
      'map, two at once': () =>
        Readable.from([3, 2, 1])
          .map(async (n) => (await wait(n), n), { concurrency: 2 })
          .toArray(),
      filter: () =>
        Readable.from([1, 2, 3])
          .filter((n) => n > 1)
          .take(1)
          .toArray(),
      reduce: () => Readable.from([1, 2, 3]).reduce((a, b) => a + b, 0),
      some: () => Readable.from([1, 2]).some((n) => n === 2),
      aborted: () =>
        Readable.from([1])
          .map(async (n) => (await wait(5), n))
          .toArray({ signal: AbortSignal.abort() }),
    }),
  async 'web streams'() {
    const parts = []
    const from = new ReadableStream({
      start(controller) {
        controller.enqueue('a')
        controller.enqueue('b')
        controller.close()
      },
    })
    const up = new TransformStream({
      transform: (part, controller) => controller.enqueue(part.toUpperCase()),
    })
    await from.pipeThrough(up).pipeTo(new WritableStream({ write: (part) => void parts.push(part) }))
    console.log(parts, from.locked)
    console.log(await outcome(() => from.getReader().read()))
    const web = Readable.toWeb(Readable.from(['x']))
    console.log(await consumers.text(Readable.fromWeb(web)))
    const compressed = new Blob(['text']).stream().pipeThrough(new CompressionStream('gzip'))
    console.log(await new Response(compressed.pipeThrough(new DecompressionStream('gzip'))).text())
    console.log(
      await new Response(new Blob(['é']).stream().pipeThrough(new TextDecoderStream()))
        .text()
        .catch(described),
    )
  },
  async 'composed and paired'() {
    const pair = Duplex.from({
      readable: Readable.from(['r']),
      writable: new Writable({ write: (part, _, next) => (console.log('w', String(part)), next()) }),
    })
    pair.end('x')
    console.log(await consumers.text(pair))
    const composed = stream.compose(async function* (from) {
      for await (const part of from) yield String(part).repeat(2)
    })
    composed.end('ab')
    console.log(await consumers.text(composed))
  },
  async 'destroyed by a signal'() {
    const controller = new AbortController()
    const from = stream.addAbortSignal(controller.signal, new Readable({ read() {} }))
    from.on('error', (error) => console.log(described(error)))
    controller.abort()
    await wait(1)
  },
  'default of its own'() {
    console.log(outcome(() => stream.setDefaultHighWaterMark(false, 1000)))
    console.log(new Readable().readableHighWaterMark)
  },
})
