// Runs the generated programs that its parent sends, several at a time.
const { once } = require('node:events')
const fs = require('node:fs')
const os = require('node:os')
const path = require('node:path')
const timers = require('node:timers/promises')
const execute = require('./vocabulary.cjs')

/** Loopback delivers at once, so a program is at rest after a few turns of the event loop without an event. */
const QUIET_TURNS = 6

/** The errors that nobody has caught, for each running program. */
const running = new Set()
process.on('uncaughtException', (error) => running.forEach((errors) => errors.push(String(error))))

async function run(source, pace) {
  const folders = []
  const errors = []
  running.add(errors)
  const strands = await execute(source, {
    pace,
    limit: 2000 + 200 * pace,
    has: () => true,
    beginStep() {},
    async settle(count) {
      for (let seen; seen !== count();) {
        seen = count()
        if (pace > 1) await timers.setTimeout(pace / 2)
        for (let i = 0; i < QUIET_TURNS; i++) await timers.setImmediate()
      }
    },
    async listen(server) {
      await once(server.listen(0, '127.0.0.1'), 'listening')
      return { host: '127.0.0.1', port: server.address().port }
    },
    async bind(socket) {
      await once(socket.bind(0, '127.0.0.1'), 'listening')
      return socket.address()
    },
    folder: () => folders[folders.push(fs.mkdtempSync(path.join(os.tmpdir(), 'generated-'))) - 1],
  })
  running.delete(errors)
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true })
  return errors.length === 0 ? strands : { ...strands, uncaught: errors }
}

process.on('disconnect', () => process.exit())
process.on('message', async ({ sources, pace, atOnce }) => {
  const results = []
  const queue = sources.entries()
  const work = async () => {
    for (const [i, source] of queue) results[i] = await run(source, pace)
  }
  await Promise.all(Array.from({ length: atOnce }, work)).catch((error) => {
    console.error(error)
    process.exit(1)
  })
  // An uncaught error cannot be assigned to one of several programs.
  for (const [i, source] of sources.entries())
    if ('uncaught' in results[i]) results[i] = await run(source, pace)
  process.send(results)
})
