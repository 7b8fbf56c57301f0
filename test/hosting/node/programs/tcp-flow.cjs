// Bytes, pauses and time-outs.
const { pipeline } = require('node:stream/promises')
const { Readable } = require('node:stream')
const scenes = require('./tcp-scenes.cjs')
const { paced, wait } = scenes

// More than the buffers of a connection hold.
const MANY = Number(process.env.BYTES ?? 8_000_000)

void scenes({
  async 'an echo by pipe'(stage) {
    const { client, socket } = await stage.pair({ allowHalfOpen: true })
    socket.pipe(socket)
    let count = 0
    client.on('data', (data) => (count += data.length))
    client.end(Buffer.alloc(MANY, 'x'))
    await new Promise((resolve) => client.once('close', resolve))
    stage.tell('client', count, client.bytesRead, client.bytesWritten)
  },
  async 'a reader that pauses'(stage) {
    const { client, socket } = await stage.pair()
    let count = 0
    socket.on('data', (data) => (count += data.length))
    socket.pause()
    stage.tell(
      'client',
      client.write(Buffer.alloc(MANY, 'x'), () => stage.tell('client', 'written')),
    )
    stage.tell('client', client.writableNeedDrain)
    await wait(50)
    stage.tell('accepted', count, 'goes on')
    socket.resume()
    while (count < MANY) await wait(5)
    stage.tell('accepted', count)
  },
  async 'a pipeline of many pieces'(stage) {
    const { client, socket } = await stage.pair()
    let count = 0
    socket.on('data', (data) => (count += data.length))
    await pipeline(Readable.from(Array.from({ length: 20 }, () => Buffer.alloc(10_000, 'y'))), client)
    while (count < 200_000) await wait(5)
    stage.tell('accepted', count)
  },
  async 'read by readable'(stage) {
    const { client, socket } = await stage.pair()
    const read = []
    socket.on('readable', () => {
      for (let chunk; (chunk = socket.read()) !== null;) read.push(chunk.toString())
    })
    client.write('one ')
    client.end('two')
    await wait(20)
    stage.tell('accepted', read.join(''))
  },
  async 'read into memory of the program'(stage) {
    for (const generated of [false, true]) {
      const read = []
      const buffers = [Buffer.alloc(4), Buffer.alloc(6)]
      const onread = {
        buffer: generated ? () => buffers.reverse()[0] : buffers[0],
        callback: (count, buffer) => {
          read.push(buffer.toString('latin1', 0, count))
          return read.length !== 2
        },
      }
      const { client, socket } = await stage.pair({}, { onread })
      socket.write('a few words')
      await wait(20)
      stage.tell('client', read.join('|'))
      client.resume()
      await wait(20)
      stage.tell('client', read.join('|'), client.bytesRead)
      socket.end()
      await wait(20)
    }
  },
  async 'strings, by their encoding'(stage) {
    const { client, socket } = await stage.pair()
    socket.setEncoding('utf8')
    client.write('äö€')
    await wait(10)
    client.write('c3bc', 'hex')
    await wait(10)
    client.cork()
    client.write('a')
    client.write('b')
    client.uncork()
    socket.resume()
    await wait(10)
    stage.tell('client', client.bytesWritten)
  },
  async 'a time-out, and what it does not end'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.setTimeout(paced(100), () =>
      stage.tell('client', 'told of its time-out', client.timeout === paced(100)),
    )
    await wait(60)
    client.write('busy')
    await wait(60)
    stage.tell('client', 'still busy')
    await wait(80)
    stage.tell('client', client.destroyed)
    client.setTimeout(0)
  },
  async 'a server with a time-out for its sockets'(stage) {
    const { socket } = await stage.pair()
    socket.setTimeout(paced(20))
    socket.on('timeout', () => socket.end())
    await wait(50)
  },
  async 'options that do nothing here'(stage) {
    const { client } = await stage.pair()
    stage.tell('client', client.setNoDelay(true) === client, client.setKeepAlive(true, 100) === client)
    stage.tell('client', client.ref() === client, client.unref() === client, client.setTimeout(5) === client)
    client.setTimeout(0)
  },
})
