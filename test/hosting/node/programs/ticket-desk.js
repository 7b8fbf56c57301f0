// Hands out numbers. Its file has one byte for each.
import { fstatSync, fsyncSync, openSync, writeSync } from 'node:fs'
import { createServer } from 'node:http'

const file = openSync('tickets', 'a')
fsyncSync(openSync('.', 'r'))

export let seconds = 0
setInterval(() => seconds++, 1000)

createServer((_, response) => {
  writeSync(file, 'x')
  if (process.env.SYNCS) fsyncSync(file)
  response.end(String(fstatSync(file).size))
}).listen(80)
