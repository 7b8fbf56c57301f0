// Sends one WebSocket message of each kind.
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { WebSocket, WebSocketServer } from 'ws'

if (process.env.URL === undefined)
  new WebSocketServer({ port: 3000, perMessageDeflate: true }).on('connection', (socket) =>
    socket.send('welcome', { compress: false }),
  )
else {
  await sleep(50)
  const socket = new WebSocket(process.env.URL)
  await once(socket, 'open')
  const plain = { compress: false }
  socket.send('{"say":"grüß"}', plain)
  socket.send(Buffer.from([1, 2, 3]), plain)
  socket.send('one, ', { ...plain, fin: false })
  socket.ping('there?')
  socket.send('two', plain)
  socket.send('x'.repeat(300), plain)
  socket.send('y'.repeat(70_000), plain)
  socket.send('z'.repeat(2000))
  socket.close(4001, 'done')
  await sleep(1000)
}
