// Small scenes between a client and a server, and what each side sees of them. Plain Node and a simulated node must print the same.
const net = require('node:net')
const { paced, wait } = require('./pace.cjs')

const told = new Set(
  'lookup connect ready data end finish close timeout drain error connection listening'.split(' '),
)
const known = ['code', 'syscall', 'errno', 'hostname', 'address', 'port', 'message']

/** Ports are other numbers in each run: they are shown by name. */
const ports = new Map()
const shown = (value) => {
  if (value instanceof Error)
    return known
      .filter((field) => value[field] !== undefined)
      .map((field) => `${field}=${shown(value[field])}`)
      .join(' ')
  if (value instanceof net.Socket) return 'socket'
  if (Buffer.isBuffer(value)) return value.length > 40 ? 'bytes' : value.toString('latin1')
  if (value !== null && typeof value === 'object') return JSON.stringify(value, (_, v) => ports.get(v) ?? v)
  return [...ports].reduce((text, [port, name]) => text.replaceAll(String(port), name), String(value))
}

class Stage {
  lines = new Map()
  open = []

  /** Writes down the events of a socket or a server, without listening to any: that would change what happens. */
  watch(name, emitter) {
    this.open.push(emitter)
    const emit = emitter.emit.bind(emitter)
    emitter.emit = (event, ...given) => {
      if (told.has(event)) this.tell(name, event, ...given)
      return emit(event, ...given)
    }
    return emitter
  }

  tell(name, ...what) {
    if (!this.lines.has(name)) this.lines.set(name, [])
    const line = what.map(shown).join(' ')
    const lines = this.lines.get(name)
    // How often an echo waits for its reader is up to the machine.
    if (line === 'drain' && lines.at(-1)?.startsWith('data ')) return
    // Bytes may come in any number of pieces.
    if (what[0] !== 'data' || !lines.at(-1)?.startsWith('data ')) lines.push(line)
    else if (line !== 'data bytes') lines.push(lines.pop() + line.slice('data '.length))
  }

  name(port, name) {
    ports.set(port, name)
    return port
  }

  /** A server at a free port, and a client that connects to it. */
  async pair(options = {}, between = {}) {
    const server = this.watch('server', net.createServer(options))
    await new Promise((resolve) => server.listen(0, resolve))
    const { port } = server.address()
    this.name(port, 'PORT')
    const accepted = new Promise((resolve) => server.once('connection', resolve))
    server.on('connection', (socket) => {
      this.watch('accepted', socket)
      this.name(socket.remotePort, 'CLIENT')
      socket.on('error', () => {})
    })
    const client = this.watch('client', new net.Socket(between))
    client.on('error', () => {})
    client.connect({ port, host: '127.0.0.1' })
    const socket = await accepted
    if (client.connecting) await new Promise((resolve) => client.once('connect', resolve))
    this.name(client.localPort, 'CLIENT')
    return { server, client, socket, port }
  }
}

/** Plays scenes one after the other. */
module.exports = async (scenes) => {
  for (const [name, play] of Object.entries(scenes)) {
    const stage = new Stage()
    console.log(`# ${name}`)
    await play(stage)
    await wait(30)
    for (const [who, lines] of stage.lines) for (const line of lines) console.log(`${who}: ${line}`)
    stage.lines.clear()
    for (const emitter of stage.open) {
      delete emitter.emit
      if (emitter instanceof net.Socket) emitter.destroy()
      else if (emitter.listening) emitter.close()
    }
    await wait(5)
  }
}
module.exports.wait = wait
module.exports.paced = paced
