// Runs the probes of a server against the real server, and writes its answers. src/services/README.md describes the comparison.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { parseArgs, promisify } from 'node:util'
import { outcomesIn, probesFile, readAnswers, topicsIn, writeAnswers } from '../test/comparison/answers.mjs'
import { root } from './entries.mjs'

/**
 * The exports of the file `real-server.mjs` of a server.
 *
 * @typedef {object} RealServer
 * @property {string[]} programs The programs that must be installed.
 * @property {(given: typeof tools) => Promise<{ version: string, env: Record<string, string> }>} start
 *   Starts the server on loopback. Returns its name and version, and the variables for the probes.
 */

const folderOf = (/** @type {string} */ name) => join(root, 'servers', name, 'test/probes')
const starterOf = (/** @type {string} */ name) => join(folderOf(name), 'real-server.mjs')

/** @param {string} problem @returns {never} */
function refuse(problem) {
  console.error(`${problem}\nUsage: npm run bench -- record-servers NAME [TOPIC…] [--check] [--from FOLDER]`)
  process.exit(2)
}

function parsedArguments() {
  try {
    const options = /** @type {const} */ ({ check: { type: 'boolean' }, from: { type: 'string' } })
    return parseArgs({ allowPositionals: true, options })
  } catch (error) {
    return refuse(/** @type {Error} */ (error).message)
  }
}

const { values, positionals } = parsedArguments()
const [name = '', ...chosen] = positionals
const names = readdirSync(join(root, 'servers')).filter((server) => existsSync(starterOf(server)))
if (!names.includes(name)) refuse(`NAME is "${name}", but must be one of: ${names.join(', ')}.`)
const folder = folderOf(name)
const topics = topicsIn(folder)
for (const topic of chosen)
  if (!topics.includes(topic)) refuse(`TOPIC is "${topic}", but must be one of: ${topics.join(', ')}.`)

if (values.from) process.env.PATH = resolve(values.from) + delimiter + process.env.PATH
/** @type {RealServer} */
const real = await import(pathToFileURL(starterOf(name)).href)
const paths = (process.env.PATH ?? '').split(delimiter)
const missing = real.programs.filter((program) => !paths.some((path) => existsSync(join(path, program))))
if (missing.length > 0) {
  console.log(
    `Skipped ${name}: ${missing.join(', ')} not found. Add its folder to PATH, or use --from FOLDER.`,
  )
  process.exit(0)
}

const scratch = mkdtempSync(join(tmpdir(), 'seedbed-record-'))
const log = join(scratch, 'servers.log')
const logFile = openSync(log, 'a')
/** The process groups of the servers. @type {number[]} */
const groups = []
process.on('exit', () => {
  for (const group of groups)
    try {
      process.kill(-group, 'SIGKILL')
    } catch {
      // It has ended already.
    }
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
})
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130))

const tools = {
  /** An empty folder, which is removed at the end. */
  folder: scratch,
  /** Returns a free port of 127.0.0.1. */
  async freePort() {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
    await once(server.close(), 'close')
    return port
  },
  /** Starts a server, which ends with this command. @param {string} program @param {string[]} args @param {Record<string, string>} [env] */
  spawn(program, args, env) {
    const { pid } = spawn(program, args, {
      cwd: scratch,
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['ignore', logFile, logFile],
    })
    if (pid) groups.push(pid)
  },
  /** Runs a program to its end, and returns its output. @param {string} program @param {string[]} args @param {Record<string, string>} [env] */
  async output(program, args, env) {
    const options = { cwd: scratch, env: { ...process.env, ...env }, timeout: 900_000, maxBuffer: 2 ** 26 }
    return (await promisify(execFile)(program, args, options)).stdout
  },
  /** Repeats an attempt until it returns a true value without an error, at most 480 times. @template T @param {() => Promise<T>} attempt */
  async until(attempt) {
    let cause
    for (let count = 0; count < 480; count++) {
      try {
        const result = await attempt()
        if (result) return result
      } catch (error) {
        cause = error
      }
      await sleep(250)
    }
    throw new Error(`${name} did not start:\n${readFileSync(log, 'utf8').slice(-2000)}`, { cause })
  },
}

const { version, env } = await real.start(tools)
let problems = 0
for (const topic of chosen.length > 0 ? chosen : topics) {
  const output = await tools.output(process.execPath, [probesFile(folder, topic)], {
    ...env,
    PROBES_TOPIC: topic,
  })
  const outcomes = outcomesIn(output.split('\n'))
  const recorded = readAnswers(folder, topic)
  // A run of selected probes keeps the answers of the others.
  const answers = new Map(process.env.PROBES_ONLY ? recorded : [])
  for (const { name: probe, answer, isAllowed, sometimes } of outcomes) {
    const known = recorded.get(probe)
    // One answer of a probe that varies is as good as another, so the recorded one stays.
    const kept = known !== undefined && (isAllowed ?? sometimes) ? known : answer
    answers.set(probe, kept)
    if (isAllowed === false) console.log(`${probe}: the probe does not allow the real answer ${answer}`)
    else if (values.check && kept !== known) console.log(`${probe}\n  recorded: ${known}\n  now: ${answer}`)
    else continue
    problems++
  }
  if (!values.check) writeAnswers(folder, topic, version, answers)
  console.log(`${topic}: ${values.check ? 'compared' : 'recorded'} ${outcomes.length} answers of ${version}`)
}
process.exit(problems > 0 ? 1 : 0)
