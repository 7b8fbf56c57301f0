// Prints the public members of objects that Node's functions return. A simulation has its own classes for most of them.
const dns = require('node:dns')
const { once } = require('node:events')
const fs = require('node:fs')
const http2 = require('node:http2')
const net = require('node:net')
const { createHistogram, monitorEventLoopDelay } = require('node:perf_hooks')
const { Worker } = require('node:worker_threads')

function show(name, object) {
  const members = new Set()
  for (let one = object; one !== null && one !== Object.prototype; one = Object.getPrototypeOf(one)) {
    for (const key of Object.getOwnPropertyNames(one)) if (!key.startsWith('_')) members.add(key)
    for (const key of ['dispose', 'asyncDispose', 'asyncIterator', 'iterator', 'toPrimitive'])
      if (Object.hasOwn(one, Symbol[key])) members.add(`@${key}`)
  }
  members.delete('constructor')
  for (const member of members) console.log(`${name} ${member}`)
  return object
}

async function ofFiles() {
  const handle = show('FileHandle', await fs.promises.open(__filename))
  await handle.close()
  show('Dir', fs.opendirSync(__dirname)).closeSync()
  show('Dirent', fs.readdirSync(__dirname, { withFileTypes: true })[0])
  show('Stats', fs.statSync(__filename))
  show('BigIntStats', fs.statSync(__filename, { bigint: true }))
  show('StatFs', fs.statfsSync(__filename))
  show('FSWatcher', fs.watch(__filename)).close()
  show('StatWatcher', fs.watchFile(__filename, Object))
  fs.unwatchFile(__filename)
}

async function ofHttp2() {
  const server = show('Http2Server', http2.createServer()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const session = http2.connect(`http://127.0.0.1:${server.address().port}`)
  const request = session.request().resume()
  const [stream] = await once(server, 'stream')
  show('ClientHttp2Session', session)
  show('ClientHttp2Stream', request)
  show('ServerHttp2Session', stream.session)
  show('ServerHttp2Stream', stream).respond({}, { endStream: true })
  await once(request, 'close')
  session.close()
  server.close()
}

async function main() {
  clearTimeout(show('Timeout', setTimeout(Object)))
  clearImmediate(show('Immediate', setImmediate(Object)))
  await ofFiles()
  await ofHttp2()
  show('Server', net.createServer())
  show('Resolver', new dns.Resolver())
  show('PerformanceObserver', new PerformanceObserver(Object))
  show('PerformanceMeasure', performance.measure('all'))
  show('nodeTiming', performance.nodeTiming)
  show('IntervalHistogram', monitorEventLoopDelay())
  show('Histogram', createHistogram())
  show('MessagePort', new MessageChannel().port1).close()
  show('BroadcastChannel', new BroadcastChannel('all')).close()
  await show('Worker', new Worker('', { eval: true })).terminate()
  show('console', console)
  show('process', process)
  show('module', module)
  show('require', require)
  console.log('end')
}

void main()
