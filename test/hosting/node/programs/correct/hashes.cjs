// Hashes in a worker thread, and compresses the answer.
const { createHash } = require('node:crypto')
const { createServer } = require('node:http')
const { isMainThread, parentPort, Worker } = require('node:worker_threads')
const { createGzip } = require('node:zlib')

if (isMainThread) {
  const waiting = []
  const worker = new Worker(__filename).on('message', (hash) => {
    const zipped = createGzip()
    zipped.pipe(waiting.shift().writeHead(200, { 'content-encoding': 'gzip' }))
    zipped.end(hash)
  })
  createServer((request, response) => {
    waiting.push(response)
    worker.postMessage(request.url)
  }).listen(3000)
} else
  parentPort.on('message', (text) => parentPort.postMessage(createHash('sha256').update(text).digest('hex')))
