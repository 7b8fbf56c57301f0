import { createServer, connect } from 'node:net'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'

const cases = {
  start() {
    process.nextTick(() => console.log('tick'))
    void Promise.resolve().then(() => console.log('promise'))
  },
  worker() {
    const log = async (text) => {
      console.log(text)
      console.log(await Promise.resolve(`promise of ${text}`))
    }
    new Worker(new URL(import.meta.url)).on('message', log).on('exit', () => log('exit'))
  },
  server: () => createServer((socket) => setTimeout(() => socket.write('x'), 200)).listen(4000),
  client() {
    connect(4000, 'server').on('data', () => {
      console.log('data')
      setImmediate(() => console.log('immediate'))
      clearTimeout(cleared)
    })
    setTimeout(() => console.log('timer'), 500)
    const cleared = setTimeout(() => console.log('cleared timer'), 500)
  },
}

if (isMainThread) cases[process.argv[2]]()
else for (const text of ['a', 'b', 'c']) parentPort.postMessage(text)
