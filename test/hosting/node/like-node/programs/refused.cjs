// What no simulation has. Each case is in differences.ts, with the reason.
const { cases, outcome, each, wait } = require('./lib/cases.cjs')
const { once } = require('node:events')

cases({
  createHook: () => each({ createHook: () => typeof require('node:async_hooks').createHook({}).enable }),
  openAsBlob: () =>
    each({ openAsBlob: async () => (await require('node:fs').openAsBlob(__filename)).size > 0 }),
  child_process: () =>
    each({
      execFileSync: () => String(require('node:child_process').execFileSync(process.execPath, ['-p', '5'])),
    }),
  cluster: () => {
    const cluster = require('node:cluster')
    console.log(cluster.isPrimary, cluster.isWorker)
    cluster.setupPrimary({ exec: `${__dirname}/lib/text.txt.cjs`, silent: true })
    cluster
      .fork()
      .on('error', () => {})
      .process.kill()
  },
  http2: async () => {
    const http2 = require('node:http2')
    const server = http2.createServer((_request, response) => response.end('two')).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const client = http2.connect(`http://127.0.0.1:${server.address().port}`)
    const stream = client.request({ ':path': '/' })
    console.log(String((await once(stream, 'data'))[0]))
    client.close()
    server.close()
  },
  inspector: () => {
    const session = new (require('node:inspector').Session)()
    session.connect()
    session.post('Runtime.evaluate', { expression: '1 + 1' }, (_error, { result }) =>
      console.log(result.value),
    )
    session.disconnect()
  },
  v8: () =>
    each({
      writeHeapSnapshot: () => typeof require('node:v8').getHeapSnapshot,
      setFlagsFromString: () => require('node:v8').setFlagsFromString('--no-opt'),
    }),
  tty: () =>
    each({
      isatty: () => require('node:tty').isatty(1),
      ReadStream: () => new (require('node:tty').ReadStream)(0),
    }),
  wasi: () => {
    process.removeAllListeners('warning')
    return each({ WASI: () => typeof new (require('node:wasi').WASI)({ version: 'preview1' }).wasiImport })
  },
  trace_events: () =>
    each({ createTracing: () => require('node:trace_events').createTracing({ categories: ['v8'] }).enabled }),
  users: () => each({ setgid: () => process.setgid(process.getgid()) }),
})
