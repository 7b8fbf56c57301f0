// How connections end.
const scenes = require('./tcp-scenes.cjs')
const { wait } = scenes

void scenes({
  async 'end with data, and an answer'(stage) {
    const { client, socket } = await stage.pair()
    socket.on('data', (data) => socket.write(`${data}!`))
    socket.on('end', () => stage.tell('accepted', socket.readyState, socket.writable))
    client.on('data', () => {})
    client.end('hello', () => stage.tell('client', 'told that it ended', client.readyState))
    await wait(20)
    stage.tell('client', client.bytesRead, client.bytesWritten, client.readyState, client.destroyed)
    stage.tell('accepted', socket.bytesRead, socket.bytesWritten, socket.readyState)
  },
  async 'half-open: the server goes on'(stage) {
    const { client, socket } = await stage.pair({ allowHalfOpen: true })
    socket.resume()
    client.resume()
    client.end('ask')
    await wait(20)
    stage.tell('accepted', socket.readyState, socket.writable, socket.readable)
    stage.tell('client', client.readyState, client.writable, client.readable)
    socket.write('first')
    await wait(10)
    socket.end('last')
  },
  async 'half-open: the client goes on'(stage) {
    const { client, socket } = await stage.pair({}, { allowHalfOpen: true })
    socket.resume()
    client.resume()
    socket.end('bye')
    await wait(20)
    stage.tell('client', client.readyState)
    client.end('last')
  },
  async 'nobody reads the end'(stage) {
    const { client, socket } = await stage.pair()
    client.end('unread')
    await wait(20)
    stage.tell('accepted', socket.readyState, socket.readableLength)
    socket.resume()
  },
  async 'destroyed by the client'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.write('a')
    await wait(10)
    client.destroy()
    stage.tell('client', client.destroyed, client.readyState, client.remoteAddress, client.localPort)
  },
  async 'destroyed with an error'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.destroy(new Error('mine'))
  },
  async 'destroyed while bytes come'(stage) {
    const { client, socket } = await stage.pair()
    client.destroy()
    await wait(10)
    socket.write('one')
    await wait(10)
    socket.write('two', (error) => stage.tell('accepted', 'written', error))
  },
  async 'destroyed with bytes unread'(stage) {
    const { client, socket } = await stage.pair()
    socket.write('unread')
    await wait(10)
    client.destroy()
  },
  async 'reset by the client'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.resetAndDestroy()
    stage.tell('client', client.destroyed, client.readyState)
  },
  async 'reset by the server while the client writes'(stage) {
    const { client, socket } = await stage.pair()
    socket.resetAndDestroy()
    await wait(10)
    client.write('late', (error) => stage.tell('client', 'written', error))
  },
  async 'written after the end'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.end('a')
    client.write('b', (error) => stage.tell('client', 'written', error))
  },
  async 'written after it was destroyed'(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.destroy()
    client.write('b', (error) => stage.tell('client', 'written', error))
  },
  async 'both end at once'(stage) {
    const { client, socket } = await stage.pair()
    client.resume()
    socket.resume()
    client.end('from client')
    socket.end('from server')
  },
  async destroySoon(stage) {
    const { client, socket } = await stage.pair()
    socket.resume()
    client.write('all of it')
    client.destroySoon()
  },
})
