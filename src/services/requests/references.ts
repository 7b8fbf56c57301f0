import { basename, dirname, resolve } from 'node:path'
import { InputError, isObject, formatValue } from '../../engine/input/index.js'
import { isInside, nameOf, parsed, sizeOf, textOf } from './documents.js'
import { keysIn, unescaped } from './json.js'
import { type Fields, fieldsOf, textIn } from './operation.js'
import { NAME, SUBTYPES } from './schemas.js'

/** A parsed document. */
export interface Document {
  readonly name: string
  readonly value: unknown
  /** Its path, unless the service has served it. */
  readonly file?: string
}

/** A value, and where it stands. */
interface Place {
  readonly value: unknown
  readonly document: Document
  readonly keys: string
  /** Whether its keys are names that the author has chosen. */
  readonly hasNames?: boolean
}

/** Keywords in which a broken reference spoils no request. */
const UNUSED = ['responses', SUBTYPES]
const MAX_FILES = 2000
/** Keywords whose values are data, in which `$ref` has no meaning. */
const DATA = /^(example|default|enum|const|value|x-.*)$/
/** Keywords that change the values of a schema. */
const ABOUT_VALUES =
  /^(examples?|default|readOnly|const|enum|required|properties|pattern|format|multipleOf|uniqueItems|(min|max|exclusive)\w+)$/
const MAPS =
  /^(properties|patternProperties|dependentSchemas|schemas|definitions|\$defs|responses|parameters|examples|headers|links)$/

/** Replaces each `$ref` of a document by its target. Targets are in the document or in files near it: nothing is fetched. */
export class References {
  /** The references that lead nowhere. They are replaced by an empty schema. */
  readonly broken: { readonly error: InputError; readonly isNeeded: boolean }[] = []
  private readonly files = new Map<string, Document>()
  private readonly targets = new Map<unknown, Place>()
  private readonly seen = new Set<unknown>()
  private isNeeded = true

  /** @param folders - the folders from which files may be read */
  constructor(
    private readonly root: Document,
    private readonly folders: readonly string[],
  ) {
    if (root.file !== undefined) this.files.set(root.file, root)
  }

  /** @throws InputError when references form a loop without a value */
  resolve(): void {
    const needed: Place[] = [{ value: this.root.value, document: this.root, keys: '' }]
    const others: Place[] = []
    for (const place of needed) this.expand(place, needed, others)
    this.isNeeded = false
    for (const place of others) this.expand(place, others, others)
  }

  private expand({ value, document, keys, hasNames }: Place, needed: Place[], others: Place[]): void {
    if (this.seen.has(value)) return
    this.seen.add(value)
    const parent = value as Record<string, unknown>
    listSubtypes(parent)
    for (const [key, child] of Object.entries(parent)) {
      if (typeof child !== 'object' || child === null || (!hasNames && DATA.test(key))) continue
      const target = this.follow({ value: child, document, keys: keys === '' ? key : `${keys}.${key}` })
      const joined = target.value === child ? child : withSiblings(child as Fields, target.value)
      if (joined !== child) Object.defineProperty(parent, key, { value: joined })
      if (typeof target.value === 'object' && target.value !== null)
        (this.isUnused(value, key, hasNames) ? others : needed).push(
          { ...target, hasNames: !hasNames && MAPS.test(key) },
          { value: joined, document, keys: `${keys}.${key}` },
        )
    }
  }

  private isUnused(parent: unknown, key: string, hasNames = false): boolean {
    return parent === this.root.value ? key !== 'paths' : !hasNames && UNUSED.includes(key)
  }

  private follow(start: Place): Place {
    const chain = new Map<unknown, string>()
    let at = start
    while (isObject(at.value) && typeof at.value.$ref === 'string') {
      if (chain.has(at.value)) {
        const loop = [...chain.values()].slice(0, 5).map((one) => formatValue(one))
        throw errorAt(start, `$ref leads in a circle and never to a value: ${loop.join(' → ')}`)
      }
      chain.set(at.value, at.value.$ref)
      at = this.targets.get(at.value) ?? this.step(at, at.value.$ref)
    }
    for (const link of chain.keys()) this.targets.set(link, at)
    return at
  }

  private step(from: Place, reference: string): Place {
    const broken = (cause: string): Place => {
      this.broken.push({
        error: errorAt(from, `$ref ${formatValue(reference)} ${cause}`),
        isNeeded: this.isNeeded,
      })
      return { ...from, value: {} }
    }
    const [path, pointer = ''] = reference.split('#').map(unescaped)
    if (/^([a-z][\w+.-]+:|[/\\]{2})/i.test(path))
      return broken('is an address, and nothing is fetched. Save its target next to the document')
    const document = path === '' ? from.document : this.read(from.document, path)
    if (typeof document === 'string') return broken(document)
    const keys = keysIn(pointer.replace(/^(?=[^/])/, '/'))
    let { value } = document
    for (const key of keys) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key))
        return broken(`leads nowhere: there is no ${formatValue(key)}`)
      value = (value as Fields)[key]
    }
    if (isObject(value))
      Object.defineProperty(value, NAME, { value: keys.at(-1) ?? basename(path), configurable: true })
    return { value, document, keys: keys.join('.') }
  }

  /** Returns a document, or the reason why it is not read. */
  private read(from: Document, path: string): Document | string {
    if (from.file === undefined) return 'names a file, but the document is not read from a file'
    const file = resolve(dirname(from.file), path)
    const known = this.files.get(file)
    if (known !== undefined) return known
    if (!isInside(file, this.folders))
      return 'names a file outside the folders of the document and of the service'
    if (sizeOf(file) === undefined) return `leads nowhere: there is no file ${nameOf(file)}`
    if (this.files.size >= MAX_FILES)
      throw new InputError(this.root.name, `it refers to more than ${MAX_FILES} files`)
    const document = { name: nameOf(file), file, value: parsed(nameOf(file), textOf(file)) }
    this.files.set(file, document)
    return document
  }
}

const errorAt = ({ document, keys }: Place, cause: string): InputError =>
  new InputError(`${document.name}, at ${keys}`, cause)

/** Lets a schema with a discriminator stand for the subtypes of its `mapping`. */
function listSubtypes(schema: Record<string, unknown>): void {
  const targets = Object.values(fieldsOf(fieldsOf(schema.discriminator).mapping)).map(textIn)
  const subtypes = targets.filter((one) => one.startsWith('#/')).map(($ref) => ({ $ref }))
  if (subtypes.length > 0 && !('oneOf' in schema) && !('anyOf' in schema)) schema[SUBTYPES] = subtypes
}

/** OpenAPI 3.1 allows keywords beside `$ref`. */
function withSiblings({ $ref: _, ...siblings }: Fields, target: unknown): unknown {
  const matters = Object.keys(siblings).some((key) => ABOUT_VALUES.test(key))
  return matters && isObject(target) && !('in' in target) ? { ...siblings, allOf: [target] } : target
}
