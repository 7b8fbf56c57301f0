// Writes until the buffer of a stream is full, and then fails with what it has seen of Node's defaults.
const http2 = require('node:http2')
const net = require('node:net')
const { Writable } = require('node:stream')
const { isMainThread, parentPort, Worker } = require('node:worker_threads')

const stuck = new Writable({ write() {} })
let kilobytes = 1
while (stuck.write(Buffer.alloc(1024))) kilobytes++

if (isMainThread) {
  const server = http2.createServer().listen(8080)
  server.on('stream', ({ writableHighWaterMark }) => {
    new Worker(__filename).on('message', (inWorker) => {
      const others = [net.getDefaultAutoSelectFamilyAttemptTimeout(), Buffer.poolSize]
      throw new Error([kilobytes, inWorker, writableHighWaterMark / 1024, ...others].join(' '))
    })
  })
  http2.connect('http://localhost:8080').request()
} else parentPort.postMessage(kilobytes)
