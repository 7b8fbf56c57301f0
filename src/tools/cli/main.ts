#!/usr/bin/env node
import { url } from 'node:inspector'

await import('../system/needs-node.js').catch((error: Error) => {
  process.stderr.write(`seedbed: ${error.message}\n`)
  process.exit(2)
})

// `list`, `check` and `real` run no simulation, so they need no thread that supervises them. Debuggers attach to the first thread:
// with one of them, the command runs there.
const isDebugged =
  url() !== undefined ||
  (process.argv[2] === 'replay' && process.argv.some((word) => /^--break(=|$)/.test(word)))
if (['list', 'check', 'real'].includes(process.argv[2]) || isDebugged) await import('./command.js')
else (await import('./supervised/supervise.js')).supervise()
