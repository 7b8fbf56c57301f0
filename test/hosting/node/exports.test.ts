import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { builtinModules, isBuiltin } from 'node:module'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { runInThisContext } from 'node:vm'
import { describe, expect, it, onTestFinished } from 'vitest'
import { isReplaced } from '../../../src/hosting/node/stand-ins/route.js'
import { isReviewed, unreviewedOf } from '../../../src/hosting/node/stand-ins/unreviewed.js'
import { compared, differing } from './like-node/compare.js'
import { exportsOf } from './modules-project.js'
import { missing, reviewed, walked } from './reviewed-names.js'
import { inProgram, written } from './stand-ins.lab.js'
import { lacksUnix } from '../../host.js'

type Exports = Record<string, unknown>

/** The versions on which the lists were reviewed. On others, a new name of a module may be refused. */
const isReviewedVersion = /^v(20\.20|22\.22|24\.16|26\.10)\./.test(process.version)

/** The modules with effects. Older versions of Node do not list those that need the prefix. */
const modules = [...new Set([...builtinModules, 'sea', 'sqlite', 'test', 'test/reporters'].map(bare))]
  .filter((name) => isBuiltin(`node:${name}`))
  .filter((name) => name !== 'process' && !isReviewed(name))

function bare(name: string): string {
  return name.replace(/^node:/, '')
}

/** Returns the program's copy of a module in a simulation, and Node's own one outside. */
const load = (name: string): Exports => globalThis.process.getBuiltinModule(`node:${name}`) as Exports

const inPlainNode = (...args: string[]): string => execFileSync(process.execPath, args, { encoding: 'utf8' })

const listed = (groups: typeof reviewed, holder: string): string[] =>
  Object.values(groups).flatMap((names) => names[holder]?.split(/\s+/) ?? [])

/** Returns whether a function throws the error of a refusal, or all functions of an object do. */
function isRefused(value: unknown): boolean {
  if (typeof value !== 'function')
    return Object(value) !== value || Object.values(value as object).every(isRefused)
  try {
    ;(value as () => unknown)()
    return false
  } catch (error) {
    return /called .*: it is not simulated/.test((error as Error).message)
  }
}

/** Values of modules that are the same in each process. */
const CONSTANT =
  /^(?:[A-Z][A-Z\d_]+|ZSTD_\w+|_eventsCount|_maxListeners|devNull|is(?:InternalThread|Master|Primary|Worker)|maxHeaderSize|schedulingPolicy|sensitiveHeaders)$/

/** Names that are refused with the general message, by module. All names of a module without a list are. */
const REFUSED: Readonly<Record<string, string | undefined>> = {
  _tls_common: undefined,
  _tls_wrap: undefined,
  dgram: '_createSocketHandle',
  ffi: undefined,
  'inspector/promises': 'Session close open waitForDebugger',
  net: '_TransferredBoundSocket',
  repl: 'REPLServer start',
  test: undefined,
  tls: 'createSecurePair',
}

describe('each name is simulated, refused with a message, or reviewed:', () => {
  it('those of modules', async () => {
    const unreviewed = modules.flatMap((module) =>
      unreviewedOf(module, load(module))
        .filter((name) => !CONSTANT.test(name) && !(name in Function.prototype) && name !== 'prototype')
        .map((name) => [module, name]),
    )
    const { output } = await inProgram(() =>
      unreviewed.filter(([module, name]) => !isRefused(load(module)[name])),
    )
    expect(output).toEqual([])
    const isKnown = ([module, name]: string[]): boolean =>
      module in REFUSED && (REFUSED[module]?.split(' ').includes(name) ?? true)
    if (isReviewedVersion) expect(unreviewed.filter((one) => !isKnown(one))).toEqual([])
  })

  it('those of process', async () => {
    const names = JSON.parse(
      inPlainNode('-p', 'JSON.stringify(Object.getOwnPropertyNames(process))'),
    ) as string[]
    const { output } = await inProgram(() => {
      const own = globalThis.process as unknown as Exports
      // The program's own values are enumerable. `-p` adds some names.
      const others = unreviewedOf('process', process).filter(
        (name) => names.includes(name) && !Object.keys(own).includes(name),
      )
      return { others, leaking: others.filter((name) => !isRefused(own[name])) }
    })
    expect(output.leaking).toEqual([])
    const refused = ['_fatalException', '_linkedBinding', 'addUncaughtExceptionCaptureCallback']
    if (isReviewedVersion) expect(refused).toEqual(expect.arrayContaining(output.others))
  })

  it('those of the global object and its parts', async () => {
    const program = fileURLToPath(new URL('programs/lists-names.cjs', import.meta.url))
    const names = JSON.parse(inPlainNode(program, ...walked)) as Record<string, string[]>
    expect(names.globalThis).toContain('setTimeout')
    const { output } = await inProgram(() =>
      Object.entries(names).flatMap(([path, all]) => {
        const holder = runInThisContext(path) as object
        const known = listed(reviewed, path)
        return all
          .filter((name) => !known.includes(name) && !isSimulated(path, holder, name))
          .map((name) => `${path} ${name}`)
      }),
    )
    expect(output).toEqual([])
  })

  it('those of the objects that functions return', async () => {
    const file = new URL('programs/lists-members.cjs', import.meta.url)
    const plain = inPlainNode(fileURLToPath(file)).trim().split('\n')
    const { lines, violations } = await written(file)
    expect([violations, plain.at(-1), lines.at(-1)]).toEqual([[], 'end', 'end'])
    const lacking = plain.filter((line) => {
      const [kind, member] = line.split(' ')
      return !lines.includes(line) && !listed(missing, kind).includes(member)
    })
    expect(lacking).toEqual([])
  })
})

/** The replacement of `Date` is a proxy, and `hrtime.bigint` is assigned. */
const isSimulated = (path: string, holder: object, name: string): boolean =>
  isReplaced(holder, name) || ['Date now', 'Date parse', 'process.hrtime bigint'].includes(`${path} ${name}`)

it('each simulated function of fs exists', async () => {
  const { output } = await inProgram(async () => {
    const errors: string[] = []
    for (const holder of [fs, fs.promises] as unknown as Record<string, () => unknown>[])
      for (const name of Object.keys(holder).filter((one) => isReplaced(holder, one) && /^[a-z]/.test(one)))
        try {
          await holder[name]?.()
        } catch (error) {
          if (!('code' in (error as Error))) errors.push(`${name}: ${String(error)}`)
        }
    return errors
  })
  expect(output).toEqual([])
})

it.skipIf(lacksUnix('POSIX paths in plain Node'))(
  'the newer functions of fs give the same results as in this Node',
  async () => {
    const cases = await compared('fs-newer.cjs', true)
    expect(cases.map(({ title }) => title)).toContain('end')
    expect(differing(cases)).toEqual([])
  },
)

describe('a name that a later version of Node adds', () => {
  it.each([
    ['fs', 'later()', 'later of node:fs'],
    ['fs/promises', 'later()', 'later of node:fs/promises'],
    ['net', 'laterParts.open()', 'open of laterParts of node:net'],
    ['module', 'later()', 'later of node:module'],
    ['process', 'later()', 'process.later'],
  ])('to %s is refused when it is called', async (module, call, shown) => {
    const real = load(module)
    const later = (): string => 'real'
    Object.assign(real, { later, laterParts: { open: later } })
    onTestFinished(() => void (delete real.later && delete real.laterParts))
    const { message } = (await exportsOf({
      'main.cjs': `const all = require('${module}')\ntry { all.${call} } catch (error) { exports.message = error.message }`,
    })) as Error
    expect(message).toBe(
      `main called ${shown} (main.cjs:2): it is not simulated, and may use the real machine`,
    )
  })
})

it('node:domain, once it is loaded, leaves later programs their capture callback', async () => {
  load('domain')
  const { output } = await inProgram(() => {
    globalThis.process.setUncaughtExceptionCaptureCallback(() => {})
    return globalThis.process.hasUncaughtExceptionCaptureCallback()
  })
  expect(output).toBe(true)
})
