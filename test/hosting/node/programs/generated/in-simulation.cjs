// Runs generated programs one after the other, on the nodes `client` and `server`. Both follow the same timetable in virtual time.
const { once } = require('node:events')
const fs = require('node:fs')
const timers = require('node:timers/promises')
const execute = require('./vocabulary.cjs')

const { SIDE, SLOT, PROGRAMS } = process.env

let errors = []
process.on('uncaughtException', (error) => errors.push(String(error)))

let folders = 0

async function run({ source, isApart }) {
  let port = 4000
  errors = []
  const has = (side) => SIDE === (isApart ? side : 'client')
  const strands = await execute(source, {
    pace: 1,
    limit: SLOT / 2,
    has,
    beginStep: () => timers.setTimeout(50),
    settle: () => timers.setTimeout(200),
    listen(server) {
      port++
      if (has('server')) server.listen(port)
      return { host: isApart ? 'server' : '127.0.0.1', port }
    },
    async bind(socket, side) {
      port++
      if (has(side)) await once(socket.bind(side === 'server' ? port : 0), 'listening')
      // A name would need a lookup, which takes longer.
      return { address: isApart ? '10.0.0.2' : '127.0.0.1', port }
    },
    folder: () =>
      fs.mkdirSync(`/tmp/generated-${++folders}`, { recursive: true }) && `/tmp/generated-${folders}`,
  })
  console.log(JSON.stringify(errors.length === 0 ? strands : { ...strands, uncaught: errors }))
}

JSON.parse(PROGRAMS).forEach((program, i) => {
  if (SIDE === 'client' || program.isApart) setTimeout(run, 1 + i * SLOT, program)
})
