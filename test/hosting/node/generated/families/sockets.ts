import fc from 'fast-check'
import { code, oneOf, phase, some, soon, type Source } from './source.js'

// One side acts at a time, and the other reacts once. So each end gets the same input on any network. A write has one byte, which no network splits.

/** If this side has ended, the end of the other side may come in the same turn of the event loop as its data, or in a later one. */
const DATA = 'me.input(`data ${data}`, { immediate: !socket.writableEnded })'

const reading = oneOf(
  `socket.on('data', (data) => ${DATA})`,
  `socket.on('readable', () => { for (let data; (data = socket.read()) !== null; ) ${DATA} })`,
  `void (async () => { for await (const data of socket) ${DATA} })().then(me.callback('loop ends'), me.callback('loop throws'))`,
  `socket.on('data', (data) => { socket.pause(); ${DATA} })`,
  `stream.pipeline(socket, new stream.Writable({ write(data, _, done) { ${DATA}; process.nextTick(done) } }), me.callback('pipeline'))`,
  '',
)

/** Sets up one end. */
const end = code`(me, socket) => {
  me.socket = me.watch(socket, 'socket', 'connect ready finish error close').on('end', () => me.input('socket end'))
  ${reading}
  return socket
}`

/** The actions of a side, which is called `ME`. */
const WRITE = `ME.socket.write('x', ME.callback('written #'))`
const local = [
  `ME.event('act #')`,
  'ME.socket.pause()',
  'ME.socket.resume()',
  'ME.socket.end(ME.callback("ended #"))',
]
const closing = ['ME.socket.destroy()', 'ME.socket.destroy(new Error("own"))', 'ME.socket.destroySoon()']
const RESET = 'ME.socket.writableEnded || ME.socket.resetAndDestroy()'

const burst = (...actions: readonly string[]): Source =>
  fc
    .tuple(
      some(soon(oneOf(...actions)), 2),
      fc.option(soon(oneOf(WRITE, `ME.socket.end('y')`)), { freq: 3 }),
      some(soon(oneOf(...actions)), 2),
    )
    .map((parts) => parts.filter(Boolean).join('; '))

type Side = 'client' | 'server'
const otherOf = (side: Side): Side => (side === 'client' ? 'server' : 'client')

const anyAction = burst(...local, ...local, ...closing)
const steps = fc.array(
  fc.record({
    actor: fc.constantFrom<Side>('client', 'server'),
    from: phase,
    action: fc.oneof({ arbitrary: anyAction, weight: 9 }, { arbitrary: fc.constant(RESET), weight: 1 }),
    reaction: oneOf('', anyAction),
  }),
  { maxLength: 4, size: 'max' },
)

/** One side may act as soon as it has its socket. A client that closes before it is connected has a race with the handshake. */
const opening = fc.oneof(
  fc.record({ server: burst(...local, ...closing), client: fc.constant('') }),
  fc.record({
    server: fc.constant(''),
    client: code`${some(oneOf(WRITE, ...local.slice(0, 3)), 2)}; ${oneOf('', local[3])}`,
  }),
)

const options = code`allowHalfOpen: ${fc.boolean()}, noDelay: true`

/** A TCP connection: half-close, pause and resume, destroy and reset, and the ways to read a stream. */
export const sockets: Source = fc
  .record({
    opening,
    steps,
    ends: fc.tuple(end, end),
    options: fc.tuple(options, options),
    isPaused: fc.nat(4),
  })
  .map(({ opening, steps, ends, options, isPaused }) => {
    const as = (side: Side, text: string): string => text.replaceAll('ME', side)
    const first = (side: Side): string => as(side, opening[side])
    return [
      `const client = strand('client #'), server = strand('server #', 'server')`,
      `const setUpClient = ${ends[0]}`,
      `const setUpServer = ${ends[1]}`,
      `const address = await listen(net.createServer({ ${options[1]}, pauseOnConnect: ${isPaused === 4} }, (socket) => { server.event('connection'); setUpServer(server, socket); ${first('server')} }))`,
      `await step(client, server, 'io', () => { setUpClient(client, net.connect({ ...address, ${options[0]} })); ${first('client')} })`,
      ...steps.map(({ actor, from, action, reaction }) => {
        const other = otherOf(actor)
        return `await step(${actor}, ${other}, ${from}, () => { ${as(actor, action)} }, () => { ${as(other, reaction)} })`
      }),
      'atEnd(() => client.socket?.destroy())',
    ].join('\n')
  })

const COUNT = 'me.bytes += data.length'
const bulkReading = oneOf(
  `let isBusy, isBufferEmpty; setImmediate(() => (isBufferEmpty = true)); const check = () => isBusy && isBufferEmpty && me.log('overtakes the promises of data'); socket.on('end', check).on('data', async (data) => { check(); ${COUNT}; isBusy = true; await null; isBusy = false })`,
  `socket.on('data', (data) => { ${COUNT}; socket.pause(); setImmediate(() => socket.resume()) })`,
  `void (async () => { for await (const data of socket) { ${COUNT}; await timers.setImmediate() } })().catch(() => {})`,
  `socket.pipe(new stream.Writable({ highWaterMark: 1, write(data, _, done) { ${COUNT}; setImmediate(done) } }))`,
)
/** A write that fits into the buffers of the operating system, or rarely one that fits neither on Linux nor in a simulation. */
const size = fc.nat(99).map((n) => (n === 99 ? 8_000_000 : 70_000))
const bulkWrite = code`client.log(client.socket.write(Buffer.alloc(${size}), client.callback('written #', { immediate: false })))`

/** Large writes to a reader that begins late or is slow. Node does not define the chunks in which they arrive, so only their sum is logged. */
export const backPressure = code`const client = strand('client #'), server = strand('server #', 'server')
const address = await listen(net.createServer({ allowHalfOpen: true }, (socket) => (server.socket = socket)))
await step(client, server, 'io', () => { client.socket = client.watch(net.connect(address), 'socket', 'drain finish end error close', { immediate: false }).resume() })
${fc
  .shuffledSubarray([0, 1], { minLength: 2 })
  .map((order) => order.map((i) => ['await write()', 'await read()'][i]).join('; '))}
for (let i = 0; i < 6; i++) await settle()
server.log(server.bytes)
await step(server, client, ${phase}, () => server.socket.end())
function write() { return step(client, server, ${phase}, () => { ${bulkWrite}; client.socket.end() }) }
function read() { return step(server, client, ${phase}, () => { const me = server, { socket } = me; ${bulkReading} }) }`
