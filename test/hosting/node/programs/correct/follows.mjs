// Serves the last message of a WebSocket. It connects again after three seconds of silence.
import { createServer } from 'node:http'
import { WebSocket } from 'ws'

let last

function follow() {
  const socket = new WebSocket('ws://pushes:3000')
  const silence = setTimeout(() => socket.terminate(), 3000)
  socket.on('error', () => {})
  socket.on('message', (data) => {
    last = data
    silence.refresh()
  })
  socket.on('close', () => {
    last = undefined
    clearTimeout(silence)
    setTimeout(follow, 200)
  })
}

follow()
createServer((_request, response) => response.writeHead(last === undefined ? 503 : 200).end(last)).listen(
  3000,
)
