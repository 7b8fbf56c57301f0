// Scenes with worker threads. The argument selects one.
const { Worker } = require('node:worker_threads')

const shared = new Int32Array(new SharedArrayBuffer(4))
const head = `const { parentPort, workerData: shared } = require('node:worker_threads');`
const start = (code) => new Worker(head + code, { eval: true, workerData: shared })

const scenes = {
  race() {
    for (const name of 'ab') start(`parentPort.postMessage('${name}')`).on('message', console.log)
  },
  exit() {
    start(`setInterval(() => console.log('tick'), 10)`)
    setTimeout(() => (console.log('exit'), process.exit()), 25)
  },
  'worker blocks': () => start('Atomics.wait(shared, 0, 0)'),
  'needs a promise'() {
    start('Promise.resolve().then(() => Atomics.notify(shared, 0))')
    Atomics.wait(shared, 0, 0, 1000)
  },
  spins() {
    start('Atomics.store(shared, 0, 1)')
    while (Atomics.load(shared, 0) === 0);
  },
}
setTimeout(() => scenes[process.argv[2]](), 1)
