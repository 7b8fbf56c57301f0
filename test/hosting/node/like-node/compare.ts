import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { run, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

/** What one case of a program has printed in plain Node and in a simulation. */
export interface Compared {
  readonly title: string
  readonly plain: readonly string[]
  readonly simulated: readonly string[]
}

/** The version whose output is kept in `recorded/`. Others print other messages. */
export const RECORDED = 'v20'

/** The environment of the programs in both worlds. Plain Node takes its time zone and language from it. */
const env = { NODE_ENV: 'production', TZ: 'UTC', LANG: 'en_US.UTF-8', HOME: '/home/node' }

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

/**
 * Runs a program in a simulation, and returns its cases beside those of plain Node.
 *
 * @param live - whether plain Node runs it now; otherwise its recorded output counts
 */
export async function compared(name: string, live: boolean): Promise<Compared[]> {
  const simulated = (await printedInSimulation(pathOf(`programs/${name}`))).map(withoutStores)
  if (!live) return inPairs(recorded(name), simulated)
  let pairs: Compared[] = []
  // On a busy machine, plain Node may do things in another order: the most alike of three runs counts.
  for (let i = 0; i < 3; i++) {
    const again = inPairs(await printedByNode(pathOf(`programs/${name}`)), simulated)
    if (i === 0 || differing(again).length < differing(pairs).length) pairs = again
    if (differing(pairs).length === 0) break
  }
  return pairs
}

export const differing = (cases: readonly Compared[]): Compared[] =>
  cases.filter(({ plain, simulated }) => plain.join('\n') !== simulated.join('\n'))

/** Records what plain Node prints. */
export async function record(name: string): Promise<void> {
  const lines = await printedByNode(pathOf(`programs/${name}`))
  writeFileSync(pathOf(`recorded/${name}.txt`), [digestOf(name), ...lines, ''].join('\n'))
}

/** @throws Error when the program has changed since */
function recorded(name: string): string[] {
  const file = pathOf(`recorded/${name}.txt`)
  const [digest, ...lines] = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : []
  if (digest === digestOf(name)) return lines
  throw new Error(`${name} has changed since its output was recorded: see "like-node" in test/README.md`)
}

/** Returns a digest of a program and of what it requires. */
function digestOf(name: string): string {
  const hash = createHash('sha256')
  for (const file of [name, 'lib/cases.cjs']) hash.update(readFileSync(pathOf(`programs/${file}`)))
  return hash.digest('hex').slice(0, 16)
}

/** Node 20 shows the memory of an `AsyncLocalStorage` on promises, if a test before has used one in this process. */
const withoutStores = (line: string): string => line.replace(/, \[Symbol\(kResourceStore\)\]: undefined/g, '')

function inPairs(plainLines: readonly string[], simulatedLines: readonly string[]): Compared[] {
  const [plain, simulated] = [casesIn(plainLines), casesIn(simulatedLines)]
  return [...new Set([...plain.keys(), ...simulated.keys()])].map((title) => ({
    title,
    plain: plain.get(title) ?? ['not reached'],
    simulated: simulated.get(title) ?? ['not reached'],
  }))
}

/** A line that begins with `# ` begins a case. */
function casesIn(lines: readonly string[]): Map<string, string[]> {
  const cases = new Map<string, string[]>()
  let current: string[] = []
  for (const line of lines) {
    if (line.startsWith('# ')) cases.set(line.slice(2), (current = []))
    else current.push(line)
  }
  return cases
}

/** What a program has written to standard error stands at the end. */
const ERRORS = '# standard error'

async function printedByNode(file: string): Promise<string[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'like-node-'))
  const program = spawn(process.execPath, [file], {
    env: { ...env, TMPDIR: folder },
    argv0: 'node',
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 60_000,
  })
  try {
    const [output, errors] = await Promise.all([program.stdout, program.stderr].map(text))
    return linesOf([output.trimEnd(), ERRORS, errors].join('\n'), folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function printedInSimulation(file: string): Promise<string[]> {
  const options = { env: { ...env, TMPDIR: '/tmp' }, restartAfter: 1e7, mayFail: true }
  const servers = programs({ node: file }, options)
  const of = scenario({ name: 'like-node', servers, duration: seconds(60), checks: [] })
  const { trace, violations } = await run(of, { seed: 1, trace: true })
  const printed = [...trace!].flatMap(({ kind, payload }) => (kind === 'log' ? [payload as string] : []))
  const isError = (line: string): boolean => line.startsWith('! ')
  // The error that a program gets for a call that is refused says the same as the log and the violation.
  const isRefusal = (line: string): boolean => /^(! )?node called /.test(line)
  const wrong = violations.map(({ message }) => message).filter((message) => !isRefusal(message))
  const output = printed.filter((line) => !isError(line))
  const errors = printed.filter((line) => isError(line) && !isRefusal(line)).map((line) => line.slice(2))
  return linesOf([...output, ...wrong, ERRORS, ...errors].join('\n'), '/tmp')
}

/** Returns lines without what differs between machines and processes. */
function linesOf(written: string, temporary: string): string[] {
  return (
    written
      .replaceAll(temporary, '/tmp')
      .replaceAll(`file://${process.cwd()}/`, '')
      .replaceAll(`${process.cwd()}/`, '')
      .replaceAll(process.cwd(), '.')
      .replace(/\(node:\d+\)/g, '(node)')
      // Plain Node shows the place of an error that ends a program, frames of its own, and its version.
      .replace(/^.+:\d+\n.*\n *\^+\n\n/gm, '')
      .replace(/^ {4}at .*\(?node:.*\n/gm, '')
      .replaceAll('Timeout._onTimeout', 'Timeout.<anonymous>')
      .replace(/^Node\.js v.*$/gm, '')
      .replace(/^\(Use `node --trace-.* was created\)$\n?/gm, '')
      .trimEnd()
      .split('\n')
  )
}
