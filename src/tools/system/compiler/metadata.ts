/** Corrects the types that swc records for decorators where tsc records others. ORMs derive the types of columns from them. */
import type * as Swc from '@swc/core'
import { parseSync } from './swc.js'

/** For the type of an enum from another file, swc records the enum itself, and tsc `String` or `Number`. */
export function withEnumTypes(code: string): string {
  const HELPER = 'function _ts_metadata(metadataKey,'
  if (!code.includes(HELPER)) return code
  // The new name is as long as the old one, so that columns stay.
  return `${code.replace(HELPER, 'function _ts_original(metadataKey,')}
function _ts_metadata(key, value) {
  const typeOf = (type) => {
    if (typeof type !== 'object' || type === null) return type
    const members = Object.entries(type).filter(([name]) => String(Number(name)) !== name)
    const kinds = [...new Set(members.map(([, member]) => typeof member))].join()
    return kinds === 'string' ? String : kinds === 'number' ? Number : Object
  }
  return _ts_original(key, Array.isArray(value) ? value.map(typeOf) : typeOf(value))
}`
}

const SPACE = 32
const LINE_BREAK = 10

/** Replaces `null` and `undefined` in union types by spaces. Without `strictNullChecks`, tsc records `String` for `string | null`. */
export function withoutNullTypes(source: string, { parser }: Swc.JscConfig): string {
  if (!source.includes('@') || !/[^|]\|\s*(?:null|undefined)\b|\b(?:null|undefined)\s*\|[^|]/.test(source))
    return source
  // Positions count bytes. The semicolon makes the module begin at a known one.
  const bytes = Buffer.from(`;${source}`)
  const tree = parseSync(bytes.toString(), parser)
  const blank = (start: number, end: number): void => {
    for (let i = start - tree.span.start; i < end - tree.span.start; i++)
      if (bytes[i] !== LINE_BREAK) bytes[i] = SPACE
  }
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return
    Object.values(node).forEach(visit)
    if ((node as Swc.Node).type !== 'TsUnionType') return
    const { types } = node as Swc.TsUnionType
    const firstKept = types.findIndex((type) => !isNull(type))
    if (firstKept === -1) return
    blank(types[0].span.start, types[firstKept].span.start)
    for (let i = firstKept + 1; i < types.length; i++)
      if (isNull(types[i])) blank(types[i - 1].span.end, types[i].span.end)
  }
  visit(tree)
  return bytes.toString('utf8', 1)
}

const isNull = (type: Swc.TsType): boolean =>
  type.type === 'TsKeywordType' && (type.kind === 'null' || type.kind === 'undefined')
