const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')
const { once } = require('node:events')
const fs = require('node:fs')
const http = require('node:http')
const threads = require('node:worker_threads')

const { Worker, MessageChannel, parentPort, workerData, receiveMessageOnPort } = threads
const post = (message) => parentPort.postMessage(message)
const cells = () => new Int32Array(new SharedArrayBuffer(8))

let counter = 0

/** What the workers do. Each runs this file. */
const jobs = {
  itself() {
    const { env, argv } = process
    post([threads.isMainThread, threads.threadId > 0, counter, globalThis.ofMain, env.A, argv.slice(2)])
    post(threads.getEnvironmentData('key'))
    globalThis.ofWorker = env.B = 'set'
  },
  echo: () =>
    parentPort.on('message', (message) => (message === 'stop' ? parentPort.close() : post(message))),
  timer: () => setTimeout(() => process.on('beforeExit', post).on('exit', () => post('exit')), 5),
  exits() {
    setTimeout(post, 50, 'never')
    process.exit(3)
  },
  exitCode: () => (process.exitCode = 4),
  throws: () => setImmediate(() => fs.readFileSync('/missing')),
  rejects: () => void Promise.reject(new RangeError('rejected')),
  catches() {
    process.on('uncaughtException', ({ message }) => post(message))
    throw new Error('caught')
  },
  forever: () => (post('running'), setInterval(() => {}, 5)),
  port({ port }) {
    port.postMessage(receiveMessageOnPort(port))
    port.once('message', (message) => port.postMessage(message + 1))
  },
  waits(shared) {
    const running = setInterval(() => {}, 1000)
    void Atomics.waitAsync(shared, 0, 0).value.then((result) => {
      post(result)
      Atomics.store(shared, 1, 7)
      Atomics.notify(shared, 1)
      clearInterval(running)
    })
    post('waiting')
  },
  async asks(port) {
    const answer = await fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } })
    await fs.promises.writeFile(`${process.env.TMPDIR}/answer`, await answer.text())
  },
  listens() {
    const server = http.createServer(() => JSON.parse('null').x)
    server.listen(0, '127.0.0.1', () => post(server.address().port))
  },
  streams: () => process.stdin.on('data', (text) => console.log(`got ${text}`)),
  nested: () => start('exits').on('exit', post),
}

const start = (job, data, options) => new Worker(__filename, { workerData: { job, data }, ...options })

/** Prints the events of a worker until it exits. */
function follow(worker) {
  worker.on('message', (message) => console.log('message', message))
  worker.on('error', (error) => console.log('error', described(error)))
  return new Promise((resolve) =>
    worker.on('exit', (code) => resolve(console.log('exit', code, worker.threadId))),
  )
}

const all = {
  async 'own modules, globals and environment'() {
    counter++
    globalThis.ofMain = process.env.A = 'a'
    threads.setEnvironmentData('key', { a: 1 })
    await follow(start('itself', null, { argv: [1] }).on('online', () => console.log('online')))
    console.log(globalThis.ofWorker, process.env.B, threads.isMainThread, parentPort)
  },
  messages() {
    const worker = start('echo')
    const bytes = new Uint8Array(2)
    for (const message of [1, new Map([[1n, new Date(0)]]), Buffer.from('a')]) worker.postMessage(message)
    worker.postMessage(bytes, [bytes.buffer])
    console.log(bytes.length, outcome(() => worker.postMessage(() => {})).split(' ', 3))
    worker.postMessage('stop')
    return follow(worker)
  },
  ...Object.fromEntries(
    ['timer', 'exits', 'exitCode', 'throws', 'rejects', 'catches', 'nested'].map((job) => [
      job,
      () => follow(start(job)),
    ]),
  ),
  eval: () => follow(new Worker(`require('node:worker_threads').parentPort.postMessage(5)`, { eval: true })),
  async terminate() {
    const worker = new (class extends Worker {})(__filename, { workerData: { job: 'forever' } })
    await once(worker, 'message')
    console.log(await worker.terminate(), await worker.terminate())
  },
  async 'a transferred port'() {
    const { port1, port2 } = new MessageChannel()
    port1.postMessage('early')
    const closed = once(port1, 'close')
    start('port', { port: port2 }, { transferList: [port2] })
    console.log(await once(port1, 'message'))
    port1.postMessage(1)
    console.log(await once(port1, 'message'), receiveMessageOnPort(port1))
    await closed
  },
  async 'shared memory'() {
    const shared = cells()
    const worker = start('waits', shared)
    await once(worker, 'message')
    console.log(Atomics.wait(shared, 1, 0, 5), Atomics.wait(shared, 1, 1), Atomics.notify(cells(), 0))
    console.log(Atomics.notify(shared, 0), Atomics.wait(shared, 1, 0, 5000) !== 'timed-out', shared[1])
    await follow(worker)
    console.log(await Atomics.waitAsync(shared, 0, 0, 5).value, Atomics.waitAsync(shared, 0, 1))
  },
  async 'the network and files'() {
    const server = http.createServer((_, response) => void wait(10).then(() => response.end('hello')))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    await follow(start('asks', server.address().port))
    console.log(fs.readFileSync(`${process.env.TMPDIR}/answer`, 'utf8'))
    server.close()
  },
  async 'an error in a server'() {
    const worker = start('listens')
    const [port] = await once(worker, 'message')
    const failed = once(http.get({ host: '127.0.0.1', port }), 'error')
    await follow(worker)
    console.log((await failed)[0].code)
  },
  async 'standard streams'() {
    const worker = start('streams', null, { stdin: true, stdout: true })
    worker.stdin.end('a')
    console.log(String(await worker.stdout.toArray()))
  },
  'wrong files': async () => {
    await each({ name: () => new Worker('a.js') })
    console.log((await once(new Worker(`${__dirname}/missing.cjs`), 'error'))[0].code)
  },
  'unref lets the program end'() {
    start('forever').unref()
    process.on('exit', () => console.log('exit'))
  },
}

if (threads.isMainThread) void cases(all)
else jobs[workerData.job](workerData.data)
