// The transports of pino run in worker threads.
const { cases, wait } = require('./lib/cases.cjs')
const { once } = require('node:events')
const fs = require('node:fs')
const pino = require('pino')

const fileOf = (name) => `${process.env.TMPDIR}/${name}`
const toFile = (name, level) => ({ target: 'pino/file', level, options: { destination: fileOf(name) } })
const print = (name) => console.log(fs.readFileSync(fileOf(name), 'utf8').trimEnd())
const loggerOf = (transport) => pino({ base: null, timestamp: false }, transport)

void cases({
  async 'end waits for the worker'() {
    const transport = pino.transport(toFile('a'))
    loggerOf(transport).info('before it is ready')
    await once(transport, 'ready')
    loggerOf(transport).fatal('flushed')
    transport.end()
    print('a')
  },
  async 'several targets'() {
    const transport = pino.transport({ targets: [toFile('all', 'info'), toFile('errors', 'error')] })
    loggerOf(transport).info('one')
    loggerOf(transport).error('two')
    await once(transport, 'ready')
    await wait(200)
    print('all')
    print('errors')
  },
  async 'an ES module with a top-level await'() {
    const transport = pino.transport({
      target: `${__dirname}/lib/transport.mjs`,
      options: { file: fileOf('b') },
    })
    loggerOf(transport).info('one')
    await once(transport, 'ready')
    await wait(200)
    print('b')
  },
}).then(async () => {
  const transport = pino.transport({ target: 'pino/file' })
  await once(transport, 'ready')
  console.log('# the last line before an exit')
  loggerOf(transport).error('last')
  process.exit(0)
})
