// Counts requests in a file, which it replaces atomically.
import { open, readFile, rename } from 'node:fs/promises'
import { createServer } from 'node:http'

let count = Number(await readFile('/data/count', 'utf8').catch(() => '0'))
let last = Promise.resolve()

async function save() {
  const file = await open('/data/count.new', 'w')
  try {
    await file.writeFile(String(count + 1))
    await file.sync()
  } finally {
    await file.close()
  }
  await rename('/data/count.new', '/data/count')
  return ++count
}

createServer((_request, response) => {
  last = last.then(save).then(
    (saved) => void response.end(String(saved)),
    () => void response.writeHead(507).end(),
  )
}).listen(3000)
