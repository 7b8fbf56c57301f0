import { asText } from '../../engine/trace/message-format.js'

/** The number of levels of nested messages that are shown. */
const DEEPEST = 4

/**
 * Returns a message of Protocol Buffers as text, such as `{1: "ann", 2: 10}`; undefined if the bytes are not one. The schema is unknown, so fields have
 * numbers instead of names, and fields of 32 and 64 bits are shown as floating-point numbers.
 */
export function protobufText(bytes: string, depth = 0): string | undefined {
  const fields: string[] = []
  let at = 0
  const take = (count: number): string => bytes.slice(at, (at += count))
  const integer = (): bigint => {
    let value = 0n
    for (let shift = 0n, byte = 128; byte >= 128 && shift < 70n; shift += 7n) {
      byte = take(1).charCodeAt(0) || 0
      value |= BigInt(byte & 127) << shift
    }
    return BigInt.asIntN(64, value)
  }
  while (at < bytes.length) {
    const tag = Number(integer())
    const type = tag % 8
    if (tag < 8 || ![0, 1, 2, 5].includes(type)) return undefined
    const number = type === 0 || type === 2 ? integer() : 0n
    const length = type === 2 ? Number(number) : { 1: 8, 5: 4 }[type]
    if (length !== undefined && length < 0) return undefined
    const content = take(length ?? 0)
    if (at > bytes.length) return undefined
    const value = type === 0 ? number : type === 2 ? contentText(content, depth) : floatOf(content)
    fields.push(`${Math.floor(tag / 8)}: ${value}`)
  }
  return `{${fields.join(', ')}}`
}

function contentText(bytes: string, depth: number): string {
  // oxlint-disable-next-line no-control-regex -- control characters show that the data is not text
  if (!/[\0-\x1f]/.test(bytes)) return JSON.stringify(asText(bytes))
  return (depth < DEEPEST ? protobufText(bytes, depth + 1) : undefined) ?? asText(bytes)
}

function floatOf(bytes: string): number {
  const view = new DataView(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)).buffer)
  return bytes.length === 8 ? view.getFloat64(0, true) : Number(view.getFloat32(0, true).toPrecision(7))
}
