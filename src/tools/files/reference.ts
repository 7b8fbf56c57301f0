import { relative, resolve, sep } from 'node:path'
import { InputError } from '../../engine/input/index.js'
import { advise } from './advise.js'

/** Identifies a scenario: by its name in the package, or by a file and optionally the name of an export. */
export interface Reference {
  readonly name?: string
  /** An absolute path. */
  readonly file?: string
  readonly member?: string
  /** The name of the test in `file` that has the scenario. Its text begins with `test:`. */
  readonly test?: string
  /** Whether it is the scenario in which `seedbed races` runs the programs of this one. Its text begins with `races:`. */
  readonly isRaces?: true
  /** The absolute path of the program that `seedbed maelstrom` runs. Its text begins with `maelstrom:`. */
  readonly program?: string
  /** The absolute path of the package whose tests `seedbed go test` runs. Its text begins with `go-test:`. */
  readonly goPackage?: string
}

/** The default folder for failure files. */
export const FAILURES = 'seedbed-failures'

const RACES = 'races:'
const MAELSTROM = 'maelstrom:'
const GO_TEST = 'go-test:'

const ENDING = String.raw`\.[cm]?[jt]sx?`
const looksLikeFile = new RegExp(String.raw`[\\/]|${ENDING}(#[^#]*)?$`)
/** Splits a file from the name of its export at `#`. Paths may contain `#` too, so it counts only after a file extension or if no extension follows. */
const withMember = new RegExp(String.raw`^(.*${ENDING})#([^#]*)$|^(?!.*${ENDING}$)(.*)#([^#\\/]*)$`)
const ofTest = new RegExp(String.raw`^test:(.*?${ENDING})#(.*)$`, 's')

/** Parses a reference from the command line or a failure file. Paths are relative to `base`. */
export function parseReference(text: string, base: string): Reference {
  if (text.startsWith(RACES)) return { ...parseReference(text.slice(RACES.length), base), isRaces: true }
  if (text.startsWith(MAELSTROM)) return { program: resolve(base, text.slice(MAELSTROM.length)) }
  if (text.startsWith(GO_TEST)) return { goPackage: resolve(base, text.slice(GO_TEST.length)) }
  const [, testFile, test] = ofTest.exec(text) ?? []
  if (testFile !== undefined) return { file: resolve(base, testFile), test }
  if (!looksLikeFile.test(text)) return { name: text }
  const [, path, member, bare, named] = withMember.exec(text) ?? []
  const file = path ?? bare
  return file === undefined
    ? { file: resolve(base, text) }
    : { file: resolve(base, file), member: member ?? named }
}

/**
 * Parses the argument of a command that runs seeds of a scenario.
 *
 * @throws InputError for `races:…`, `maelstrom:…` and `go-test:…`, which have a meaning only in a failure file
 */
export function parseRunnable(text: string): Reference {
  const reference = parseReference(text, process.cwd())
  if (reference.program !== undefined)
    throw new InputError(
      'scenario',
      `"${MAELSTROM}" occurs only in failure files; run: ${advise.maelstrom(text.slice(MAELSTROM.length), 'WORKLOAD')}`,
    )
  if (reference.goPackage !== undefined)
    throw new InputError(
      'scenario',
      `"${GO_TEST}" occurs only in failure files; run: ${advise.goTest(text.slice(GO_TEST.length))}`,
    )
  if (reference.test !== undefined)
    throw new InputError('scenario', '"test:" occurs only in failure files; run the test with its runner')
  if (!reference.isRaces) return reference
  const command = advise.races(text.slice(RACES.length))
  throw new InputError(
    'scenario',
    `"${RACES}" occurs only in failure files; to search for races, run: ${command}`,
  )
}

/** Returns a reference as text for a file in the folder `base`. Paths are relative to it, so that both can be moved together. */
export function writeReference({ isRaces, ...reference }: Reference, base: string): string {
  if (isRaces) return RACES + writeReference(reference, base)
  const { name, file, member, program, goPackage, test } = reference
  if (test !== undefined) return `test:${writeReference({ file }, base)}#${test}`
  if (goPackage !== undefined) return GO_TEST + writeReference({ file: goPackage }, base)
  if (program !== undefined) return MAELSTROM + writeReference({ file: program }, base)
  if (file === undefined) return name!
  const path = relative(base, file).split(sep).join('/')
  const local = /^(\.\.\/|\/|[A-Za-z]:)/.test(path) ? path : `./${path}`
  return member === undefined ? local : `${local}#${member}`
}
