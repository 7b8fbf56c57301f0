import { type Document, isAlias, isNode, isScalar, parseDocument, visit } from 'yaml'
import { interpolateVariables, isObject } from '../../engine/input/index.js'
import { invalid, lineAt, readText } from './files.js'

export type Fields = Readonly<Record<string, unknown>>

/** Traces of copying from a web page, for which the parser would name another cause. */
const PASTED: readonly (readonly [RegExp, string])[] = [
  [/^ *(?:-|[\w<.-]+:)?\u00A0/m, 'found a no-break space; replace it with an ordinary space'],
  [/^```/m, 'found the ``` of Markdown; delete this line'],
]

/** Matches a key to which the tag of its value has been moved, so that the tag survives aliases and merge keys. */
const TAGGED = /^\0!(reset|override) (.*)$/s

/** The YAML of one compose file. All scalars but null are texts, with their references to variables. */
export class ComposeDocument {
  readonly top: Fields
  /** The paths of the values with the tag `!reset` or `!override`. They remove what earlier files say. */
  readonly cleared: (readonly string[])[] = []
  private readonly text: string
  private readonly document: Document

  /** @throws InputError when the file is invalid */
  constructor(readonly file: string) {
    const text = (this.text = readText(file))
    const refuse = (position: number, cause: string): never => {
      throw invalid(file, lineAt(text, position), cause)
    }
    for (const [pattern, cause] of PASTED) if (pattern.test(text)) refuse(text.search(pattern), cause)
    const document = (this.document = parseDocument(text, {
      merge: true,
      prettyErrors: false,
      logLevel: 'error',
    }))
    const [error] = document.errors
    if (error !== undefined) refuse(error.pos[0], `this is not valid YAML: ${error.message}`)
    visit(document, {
      Alias(_key, node, above) {
        const target = node.resolve(document)
        if (target === undefined)
          refuse(node.range![0], `there is no anchor &${node.source} before this line`)
        if (above.includes(target!))
          refuse(node.range![0], `the alias *${node.source} is inside its own anchor`)
      },
      Pair(_key, { key, value }) {
        const { tag } = (isAlias(value) ? value.resolve(document) : isNode(value) ? value : undefined) ?? {}
        if (isScalar(key) && (tag === '!reset' || tag === '!override')) key.value = `\0${tag} ${key.source}`
      },
      Scalar(key, node) {
        if (node.value === null || typeof node.value === 'symbol') return
        // Compose too reads 1.10 as the number 1.1.
        const isNumber = typeof node.value === 'number' && !Number.isInteger(node.value)
        const written = (node.value =
          typeof node.value === 'string' || typeof node.value === 'boolean' || isNumber
            ? `${node.value as string}`
            : node.source!)
        if (key !== 'key' && interpolateVariables(written, () => undefined) === undefined)
          refuse(node.range![0], 'expected ${NAME} or ${NAME:-default}; write $$ for a dollar sign')
      },
    })
    let top: unknown
    try {
      top = this.untagged(document.toJS({ maxAliasCount: 10_000 }), [])
    } catch (problem) {
      this.refuse([], (problem as Error).message)
    }
    if (!isObject(top)) this.refuse([], 'expected a map with the key "services"')
    this.top = top
  }

  private untagged(value: unknown, path: readonly string[]): unknown {
    if (!isObject(value)) return value
    const fields = new Map<string, unknown>()
    for (const [written, one] of Object.entries(value)) {
      const [, tag, key = written] = TAGGED.exec(written) ?? []
      if (tag !== undefined) this.cleared.push([...path, key])
      if (tag === 'reset') fields.delete(key)
      else fields.set(key, this.untagged(one, [...path, key]))
    }
    return Object.fromEntries(fields)
  }

  /** Throws an error with the line of a field, or of the nearest field above it. */
  refuse(keys: readonly string[], cause: string): never {
    const node = this.document.getIn(keys, true)
    if (!isNode(node) && keys.length > 0) this.refuse(keys.slice(0, -1), cause)
    throw invalid(this.file, lineAt(this.text, (isNode(node) && node.range?.[0]) || 0), cause)
  }
}
