// With the argument `serve`, it answers each request after 100 ms. Without it, it sends two requests, and keeps its connection if it can.
const net = require('node:net')

const watched = (socket, name) =>
  socket
    .on('end', () => console.log(`${name}: end`))
    .on('error', ({ code }) => console.log(`${name}: ${code}`))

let socket
function ask() {
  if (!socket?.writable) {
    socket = watched(net.connect(80, 'server'), 'client')
    if (process.env.KEEP_ALIVE) socket.setKeepAlive(true, Number(process.env.KEEP_ALIVE))
    let text = ''
    socket.on('data', (bytes) => {
      // An answer may come in pieces.
      if (text === '') setTimeout(log, 40)
      text += bytes
    })
    const log = () => {
      console.log(`${text.slice(9, 12)} ${text.split('\r\n\r\n')[1].split('\r')[0]}`.trim())
      text = ''
    }
  }
  socket.write('GET / HTTP/1.1\r\n\r\n')
}

function serve(accepted) {
  watched(accepted, 'server').on('data', (bytes) => {
    if (!String(bytes).startsWith('G')) return
    console.log('served')
    setTimeout(() => accepted.write('HTTP/1.1 200 OK\r\n\r\n'), 100)
  })
}

if (process.argv[2] === 'serve') net.createServer(serve).listen(80)
else for (const ms of [100, 600, 60_000]) setTimeout(ask, ms)
