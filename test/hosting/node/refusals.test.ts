import { ChildProcess, exec } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { inProgram, written } from './stand-ins.lab.js'
import { getLogSeverity } from '../../../src/engine/trace/log-level.js'

const processes =
  'a simulation has no other processes. Add a Node program to the scenario instead, or load another module with the option replace'
const whole = 'it would change the process that runs the simulation'
const memory = 'the memory is that of the process that runs the simulation'

/** Module → functions → what a simulation has instead. */
const refused: readonly (readonly [module: string, functions: string, because: string])[] = [
  ['child_process', 'spawn exec execFile fork spawnSync execSync execFileSync', processes],
  [
    'cluster',
    'fork',
    'a simulation has no other processes. Start the file of a worker, with the option replicas for several',
  ],
  ['inspector', 'open Session', 'a debugger belongs to the process that runs the simulation'],
  [
    'fs',
    'openAsBlob',
    'the files of a program are simulated, new Blob([await readFile(path)]) does the same',
  ],
  ['v8', 'getHeapSnapshot writeHeapSnapshot', memory],
  ['v8', 'setFlagsFromString', whole],
  ['module', 'register', whole],
  ['tty', 'ReadStream WriteStream', 'a simulation has no terminal'],
]

describe('a function that is not simulated', () => {
  it('throws an error at the call, which a starting program may ignore', async () => {
    const calls = refused.flatMap(([module, functions, because]) =>
      functions
        .split(' ')
        .map((name) => ({ name: `${module}.${name}`, call: `${name} of node:${module}`, because })),
    )
    const args = ['at once', ...calls.map(({ name }) => name)]
    const { lines, violations } = await written('uses-refused.cjs', { args })
    expect(violations).toEqual([])
    expect(lines).toEqual([
      ...calls.flatMap(({ call, because }) => {
        const sentence = `shop called ${call} (uses-refused.cjs:20): ${because}`
        return [`! ${sentence}`, `Error: ${sentence}`]
      }),
      'goes on',
    ])
  })

  it.each([
    ['process.setuid', whole],
    ['process.report.writeReport', 'it is about the process that runs the simulation'],
    ['v8.promiseHooks.onInit', 'it would see the whole process'],
    ['process.dlopen', 'native code cannot be simulated. Load another module with the option replace'],
  ])('%s is called what one writes', async (name, because) => {
    const { lines } = await written('uses-refused.cjs', { args: ['at once', name] })
    expect(lines[1]).toBe(
      `Error: shop called ${name.replace('global.', '')} (uses-refused.cjs:20): ${because}`,
    )
    expect(lines.slice(0, 2).map(getLogSeverity)).toEqual([undefined, 'error'])
  })

  it('names native code in the error, and keeps its folder and its file out of the digest', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'seedbed-native-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const requiring = (name: string, how: string) => {
      writeFileSync(join(folder, name), '')
      return written('uses-native.cjs', { args: [join(folder, name), how] })
    }
    const linux = await requiring('linux.node', 'silently')
    expect(linux.lines).toEqual([expect.stringMatching(/^! shop called require of a native add-on \(/)])
    // The refusal alone is no error of the program, so reports do not take it for a cause.
    expect(getLogSeverity(linux.lines[0])).toBeUndefined()
    expect(await requiring('darwin.node', 'silently')).toEqual(linux)
    expect((await requiring('linux.node', 'aloud')).lines[1]).toMatch(
      /^shop called require of .*linux\.node /,
    )
  })

  it('is a violation after the start, even if the program catches the error', async () => {
    const { violations } = await written('uses-refused.cjs', { args: ['later', 'child_process.spawn'] })
    expect(violations).toEqual([
      `shop called spawn of node:child_process (uses-refused.cjs:20): ${processes}`,
    ])
  })

  it('rejects its promise if it returns one', async () => {
    const { violations } = await inProgram(() => promisify(exec)(''))
    expect(violations[0]).toMatch(
      /called exec of node:child_process \(refusals\.test\.ts:\d+\): a simulation/,
    )
  })
})

it('other functions that start real work are reported with the line of the program', async () => {
  const { violations } = await inProgram(() => void new ChildProcess())
  expect(violations[0]).toMatch(
    /^c1 started a real process or thread \(refusals\.test\.ts:\d+\), which no simulation decides/,
  )
})
