/** Detects checks that read nonexistent fields or otherwise misuse their data. Each misuse can make a check pass, but may be intended. */
import type { SpecialAccessKind } from '../../../../checks/check/altered/read-interceptor.js'
import {
  ANY_ITEM_PATH_SEGMENT,
  NODE_PATH_DESCRIPTION,
  type PropertyPath,
} from '../../../../checks/check/altered/property-path.js'
import type { NodeView } from '../../../../checks/check/index.js'
import {
  parseStackFrame,
  findSimilarWord,
  formatFrameLocation,
  appendWarningCode,
} from '../../../../engine/input/index.js'
import { isOwnCode, findPackageFolder } from '../../../../engine/kernel/own-code.js'
import { MemberReads, type MisplacedRead } from './member-fields.js'
import { OPTIONAL_FIELDS, type SystemCode } from './source-hints.js'

const NODE_FIELDS_HINT =
  'id, role, up, process, readDisk and a few others; the fields of your class are in process'

/** A data access that the user's check has made. */
interface DataAccess {
  readonly use: SpecialAccessKind
  readonly path: PropertyPath
  readonly key: string
  readonly place: string
  /** The fields of the object at that time. */
  readonly others: readonly string[]
}

export class DataMisuseDetector {
  /** Whether the check used data in a way that proxies cannot intercept, so that this data cannot be falsified. */
  isOpaque = false
  readonly members: MemberReads
  /** The data accesses so far, as `use key`, by field path. Only the first occurrence of each needs a stack trace. */
  private readonly seen = new Map<PropertyPath, Set<string>>()
  private readonly found: DataAccess[] = []
  /** The files that any node has written. */
  private readonly written = new Set<string>()

  constructor(
    private readonly check: string,
    private readonly system: SystemCode,
  ) {
    this.members = new MemberReads(system.members)
  }

  used(use: SpecialAccessKind, path: PropertyPath, holder: object, key: string, trap: object): void {
    if (use === 'opaque') return void (this.isOpaque = true)
    if (use === 'method') this.members.readMethod(path, key)
    let seen = this.seen.get(path)
    if (seen === undefined) this.seen.set(path, (seen = new Set()))
    const id = path.key === ANY_ITEM_PATH_SEGMENT && use === 'missing' ? use : `${use} ${key}`
    if (seen.has(id)) return
    seen.add(id)
    const place = findAccessLocation(trap)
    if (place !== undefined) this.found.push({ use, path, key, place, others: Object.keys(holder) })
    // Library code such as `assert.deepEqual` has listed the keys. It cannot see the items of a Map behind a proxy, so results are
    // unreliable.
    else if (use === 'keys') this.isOpaque = true
  }

  /** Records which of the files that the check tried to read exist on one of these nodes. A file that never exists causes a warning. */
  lookAtDisks(nodes: readonly NodeView[]): void {
    for (const { use, key } of this.found)
      if (use === 'disk' && nodes.some((node) => node.readDisk(key).length > 0)) this.written.add(key)
  }

  /** Whether the check has read a field or file that has not existed so far. More runs may show that it does exist. */
  get waits(): boolean {
    return (
      this.listMisplacedFields().length > 0 ||
      this.found.some((one) => ['missing', 'disk'].includes(one.use) && this.problemOf(one) !== undefined)
    )
  }

  /** Returns a message for each field of a member that the check reads only in the wrong place. */
  listMisplacedFields(): string[] {
    return this.found.flatMap((one) => {
      const misplaced = this.findMisplaced(one)
      if (misplaced?.mistake !== 'certain') return []
      const [what, advice] = describeMisplaced(one, misplaced)
      return `the check ${this.check} ${what} at ${one.place}${advice}`
    })
  }

  private findMisplaced({ use, path, key }: DataAccess): MisplacedRead | undefined {
    return use === 'missing' && !path.exists ? this.members.findMisplaced(path, key) : undefined
  }

  warnings(): string[] {
    const writes = this.found.find(({ use }) => use === 'write')
    return this.found.flatMap((one) => {
      const [what, advice] = (one.use === 'write' && one !== writes ? undefined : this.problemOf(one)) ?? []
      return what === undefined ? [] : `the check ${this.check} ${what} at ${one.place}${advice}`
    })
  }

  /** Returns the parts of the warning before and after the source location; undefined if the access turned out to be valid. */
  private problemOf(found: DataAccess): [string, string] | undefined {
    const { use, path, key } = found
    const name = path.isProcess ? 'a process' : (path.what ?? `"${path.text}"`)
    switch (use) {
      case 'missing':
        return this.problemOfMissing(found)
      case 'disk':
        if (this.written.has(key) || this.system.hasText(key)) return undefined
        return [`reads "${key}"`, appendWarningCode('check-unknown-file', '. No node has written this file')]
      case 'method':
        if (!this.system.isProcess(path) || this.seen.get(path)!.has(`call ${key}`)) return undefined
        return [
          `reads the method ${key}`,
          appendWarningCode(
            'check-method-not-called',
            '. It never calls the method, so it gets the function instead of the return value',
          ),
        ]
      case 'write':
        return path.isProcess || path.isState
          ? [
              `changes ${name}`,
              appendWarningCode('check-mutates-state', '. A check must only read, so work on a copy'),
            ]
          : undefined
      case 'keys':
        return [
          `lists the fields of ${name}`,
          appendWarningCode(
            'check-collection-fields',
            '. A Map or a Set has no fields; call its values() method',
          ),
        ]
      case 'promise':
        return [
          `gives an async function to ${key}`,
          appendWarningCode('async-in-check', '. Its promise counts as true, and checks must be synchronous'),
        ]
      default:
        return undefined
    }
  }

  private problemOfMissing(found: DataAccess): [string, string] | undefined {
    const misplaced = this.findMisplaced(found)
    if (misplaced === undefined) return this.problemOfField(found)
    if (misplaced.mistake !== 'possible') return undefined
    const [what, advice] = describeMisplaced(found, misplaced)
    return [what, appendWarningCode('check-unknown-field', advice)]
  }

  private problemOfField({ path, key, others }: DataAccess): [string, string] | undefined {
    const parent = path.parent!
    if (path.exists || path.key === ANY_ITEM_PATH_SEGMENT) return undefined
    if (parent.what !== undefined) {
      if (OPTIONAL_FIELDS.has(key)) return undefined
      return [
        `reads "${key}" of ${parent.what}`,
        appendWarningCode(
          'check-unknown-field',
          `. It has only ${parent.what === NODE_PATH_DESCRIPTION ? NODE_FIELDS_HINT : others.join(', ')}`,
        ),
      ]
    }
    if (!this.system.isProcess(parent)) {
      // A dictionary lacks most keys, so only a name that is similar to an existing one counts.
      const near = /^[A-Za-z_]{4,}$/.test(key) && !OPTIONAL_FIELDS.has(key) && findSimilarWord(key, others)
      if (!near) return undefined
      return [
        `reads the unknown field "${path.text}"`,
        appendWarningCode('check-unknown-field', `. Did you mean "${near}"?`),
      ]
    }
    if (this.system.hasField(path)) return undefined
    const known = [...this.system.fieldsOfServers].slice(0, 12).join(', ')
    return [
      `reads "${path.text}"`,
      appendWarningCode(
        'check-unknown-field',
        `, and no process has had this field${known && ` (servers have: ${known})`}. Correct the name, or give the field a value when the process is created`,
      ),
    ]
  }
}

/** Returns the parts of a message before and after the source location. */
function describeMisplaced({ path, key }: DataAccess, { rightPath }: MisplacedRead): [string, string] {
  const parent = path.parent!
  const advise = (right: string): string => `, which is always undefined. Read "${right}" instead`
  if (parent.what === NODE_PATH_DESCRIPTION)
    return [`reads "${key}" of a node`, advise(`process.${rightPath}`)]
  return [`reads "${parent.isProcess ? key : `${parent.key}.${key}`}" of a member`, advise(rightPath)]
}

/** Returns the source location that triggered a proxy trap. Built-in checks and packages are ignored, because they test for fields on purpose. */
function findAccessLocation(trap: object): string | undefined {
  const frames = ({ stack = '' }: { stack?: string }) =>
    stack.split('\n').flatMap((line) => parseStackFrame(line) ?? [])
  const below = {}
  ;(Error as { captureStackTrace?(holder: object, above: object): void }).captureStackTrace?.(below, trap)
  const [reader] = frames(below)
  const [own] = frames(new Error())
  const folder = own && findPackageFolder(own.path)
  if (!folder || !reader || /^node:|node_modules/.test(reader.path)) return undefined
  return isOwnCode(reader.path, folder) || reader.path.startsWith(`${folder}protocols`)
    ? undefined
    : formatFrameLocation(reader)
}
