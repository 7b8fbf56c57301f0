// Sends a number to each WebSocket twice a second.
import { createServer } from 'node:http'
import { WebSocketServer } from 'ws'

const server = createServer((_request, response) => response.end('ok')).listen(3000)
const sockets = new WebSocketServer({ server }).on('connection', (socket) => socket.on('error', () => {}))
let tick = 0
setInterval(() => sockets.clients.forEach((socket) => socket.send(String(tick++))), 500)
