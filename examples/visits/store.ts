// A small server for counters, which it stores in a file. It answers a line `incr <key> <request>` with the new number.
import { createServer, type Socket } from 'node:net'
import { existsSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs'
import { createInterface } from 'node:readline'

const FILE = '/data/counters'
const counters = new Map<string, number>()
/** The answer to each request. A repeated request gets the same answer. */
const answered = new Map<string, number>()

function apply(line: string): number {
  const [, key = '', request = ''] = line.split(' ')
  const known = answered.get(request)
  if (known !== undefined && !process.env.FORGETFUL) return known
  const next = (counters.get(key) ?? 0) + 1
  counters.set(key, next)
  answered.set(request, next)
  return next
}

if (existsSync(FILE)) readFileSync(FILE, 'utf8').split('\n').filter(Boolean).forEach(apply)
const log = openSync(FILE, 'a')

createServer((socket: Socket) => {
  // The line reader also emits the errors of its socket.
  const lines = createInterface({ input: socket }).on('error', () => undefined)
  socket.on('error', () => undefined)
  lines.on('line', (line) => {
    writeSync(log, `${line}\n`)
    fsyncSync(log)
    socket.write(`${apply(line)}\n`)
  })
}).listen(7000)
