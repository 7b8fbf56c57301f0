/** Implements the option `replace`: modules that a program gets instead of those that it imports. */
import path from 'node:path'
import { InputError, invalidValue } from '../../../engine/input/index.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import type { HostEnv } from '../../../engine/kernel/index.js'
import { isOfPackage } from '../../../tools/system/loops.js'
import { onHost, onMachine } from '../../../tools/system/paths.js'
import { resolve } from './resolve.js'
import { type By, isPath } from './search.js'
import { type Gap } from '../../../engine/input/gap.js'

/** The specifier of each replacement, or the exports that all members share. */
export type ReplaceOption = Readonly<Record<string, string | object>>

export interface ReplaceSettings {
  readonly replace?: ReplaceOption | undefined
  /** The folder of the file that has set `replace`. Keys are resolved from it. */
  readonly replaceFrom?: string | undefined
}

/** @throws InputError unless each value is a specifier, or a module object where `mayShare` allows that */
export function validateReplace(field: string, replace: unknown, mayShare: boolean): void {
  if (replace === undefined) return
  if (typeof replace !== 'object' || replace === null || Array.isArray(replace))
    throw invalidValue(`${field}.replace`, "an object such as { pg: './fake-pg.js' }", replace)
  const expected = mayShare
    ? 'a path, a package name or an imported module (not a promise)'
    : 'a path or a package name (only cluster(function) can share an imported module)'
  for (const [key, value] of Object.entries(replace)) {
    const isModule = mayShare && isObjectOrFunction(value) && !('then' in value)
    if (typeof value !== 'string' && !isModule) throw invalidValue(`${field}.replace.${key}`, expected, value)
  }
}

/** Returns the files to which `import` and `require` resolve a specifier. */
function resolveBoth(from: string, id: string): string[] {
  return (['import', 'require'] as const).flatMap((by) => {
    try {
      return resolve(from, id, by)
    } catch {
      return []
    }
  })
}

interface Rule {
  readonly key: string
  readonly value: string | object
  /** The files that the key names. */
  readonly originals: readonly string[]
  /** The files that the value names. They may import the originals. */
  readonly substitutes: readonly string[]
  /** Whether the key always matches by its text too. A path that names a file does so only until that file is imported. */
  readonly matchesText: boolean
}

/** Rules are resolved once for each program, because a failed resolution is slow. */
const rulesByOption = new WeakMap<object, readonly Rule[]>()

function createRule(from: string, key: string, value: string | object): Rule {
  const substitutes = typeof value === 'string' ? resolveBoth(from, value) : []
  const originals = resolveBoth(from, key).filter((file) => !substitutes.includes(file))
  return { key, value, originals, substitutes, matchesText: !isPath(key) || originals.length === 0 }
}

/** Records the effects of `replace` on all nodes of a run. */
class ReplacementUsage {
  readonly keys = new Set<string>()
  readonly usedKeys = new Set<string>()
  /** The files that a path has matched only by its text, with that key. */
  readonly matchedByText = new Map<string, string>()
  /** The files that were imported without a replacement. */
  readonly unreplaced = new Set<string>()
  /** The keys whose own file was imported. */
  readonly matchedByFile = new Set<string>()
  /** For each key that names a file, another file that was imported with the same text. */
  readonly namesakes = new Map<string, string>()
  private conflict: InputError | undefined

  private constructor(private readonly isLenient: boolean) {}

  static of(env: HostEnv): ReplacementUsage {
    const belongings = env.belongingsOf(env.nodes('server')[0] ?? env.id)
    if (!belongings.has('replacements'))
      belongings.set('replacements', new ReplacementUsage(env.legacy.has('lenient-setup')))
    return belongings.get('replacements') as ReplacementUsage
  }

  /** Records an import of the file that a key names. It is too late if another file has been replaced in its place. */
  addFileMatch(key: string): void {
    if (this.namesakes.has(key) && !this.matchedByFile.has(key))
      this.conflict ??= new InputError(
        'replace',
        `the key "${key}" is ambiguous: it names an imported file, and is also the text of an import of ${this.namesakes.get(key)}. Use the absolute path of the intended file`,
      )
    this.matchedByFile.add(key)
  }

  get setupError(): InputError | undefined {
    const ambiguity = this.isLenient ? undefined : this.findAmbiguity()
    return this.conflict ?? (ambiguity === undefined ? undefined : new InputError('replace', ambiguity))
  }

  private findAmbiguity(): string | undefined {
    for (const [key, name] of this.namesakes)
      return this.matchedByFile.has(key)
        ? `the key "${key}" names an imported file, so ${name}, which is imported with the same text, is not replaced. Use the absolute path of the intended file`
        : `the key "${key}" names a file that was not imported, so it has matched ${name} by its text. Write the path relative to the file that sets this option`
    const keys = [...this.matchedByText.values()]
    for (const [file, key] of this.matchedByText) {
      const isRepeated = keys.indexOf(key) !== keys.lastIndexOf(key)
      if (!isRepeated && !this.unreplaced.has(file)) continue
      const name = path.relative('', onHost(file))
      const effect = isRepeated ? `${name} and other files` : `only some imports of ${name}`
      return `the key "${key}" has matched ${effect}. Write the path relative to the file that sets this option`
    }
    return undefined
  }

  listUnused(): Gap[] {
    return [...this.keys]
      .filter((key) => !this.usedKeys.has(key))
      .map((key) => ({
        code: 'replacement-unused',
        subject: key,
        message: `the key "${key}" of replace has matched no import. It applies only to the files of programs, and to modules from loadModule. Correct the key, or remove it`,
      }))
  }

  release(): void {}
}

/** The replacements of one program. */
export class Replacements {
  private constructor(
    private readonly rules: readonly Rule[],
    private readonly usage: ReplacementUsage,
  ) {
    for (const { key } of rules) usage.keys.add(key)
  }

  /** Returns undefined if nothing is replaced. */
  static of(env: HostEnv, { replace = {}, replaceFrom = '' }: ReplaceSettings): Replacements | undefined {
    const entries = Object.entries(replace)
    if (entries.length === 0) return undefined
    const from = onMachine(path.resolve(replaceFrom, 'scenario.js'))
    const rules = rulesByOption.get(replace) ?? entries.map(([key, value]) => createRule(from, key, value))
    rulesByOption.set(replace, rules)
    return new Replacements(rules, ReplacementUsage.of(env))
  }

  hasKey(id: string): boolean {
    return this.rules.some(({ key }) => key === id)
  }

  /**
   * Returns the file or the shared exports that replace an import, if any.
   *
   * @param search - resolves the import as usual
   * @param main - the program's first file
   */
  find(from: string, id: string, by: By, search: () => string, main: string): string | object | undefined {
    const rules = this.rules.filter(({ substitutes }) => !substitutes.includes(from))
    const byText = rules.find(({ key, matchesText }) => matchesText && key === id)
    if (byText !== undefined && isPath(id))
      for (const file of resolveBoth(from, id)) this.usage.matchedByText.set(file, id)
    const rule = byText ?? this.findNamesake(rules, from, id) ?? this.findByFile(rules, search())
    if (rule === undefined) return undefined
    this.usage.usedKeys.add(rule.key)
    if (typeof rule.value !== 'string') return rule.value
    try {
      return resolve(main, rule.value, by)
    } catch (error) {
      if (rule.substitutes.length === 0) throw error
      return rule.substitutes[0]
    }
  }

  /** Returns the rule whose key is the text of this import but names another file, unless that file has been imported. */
  private findNamesake(rules: readonly Rule[], from: string, id: string): Rule | undefined {
    const rule = rules.find(({ key }) => key === id)
    if (rule === undefined || isOfPackage(from)) return undefined
    const files = resolveBoth(from, id)
    const isNamed = (file: string): boolean => rules.some(({ originals }) => originals.includes(file))
    if (files.some(isNamed)) return undefined
    this.usage.namesakes.set(id, files.length === 0 ? id : path.relative('', onHost(files[0])))
    return this.usage.matchedByFile.has(id) ? undefined : rule
  }

  private findByFile(rules: readonly Rule[], file: string): Rule | undefined {
    const isInSubstitute = rules.length < this.rules.length
    if (!isInSubstitute) this.usage.unreplaced.add(file)
    const rule = rules.find(({ originals }) => originals.includes(file))
    if (rule !== undefined) this.usage.addFileMatch(rule.key)
    return rule
  }
}
