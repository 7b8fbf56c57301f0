// Merges the ids that it gets, and answers with all of them.
import { WebSocketServer } from 'ws'

const ids = new Set()
new WebSocketServer({ port: 3000 }).on('connection', (socket) => {
  socket.on('error', () => {})
  socket.on('message', (data) => {
    for (const id of JSON.parse(data)) ids.add(id)
    socket.send(JSON.stringify([...ids]))
  })
})
