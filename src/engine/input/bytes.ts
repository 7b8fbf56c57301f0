/** Reads and compares binary data without an array of numbers, which would cost many times as much as a text of the same length. */

export type BinaryData = ArrayBuffer | ArrayBufferView

export function viewAsBytes(data: BinaryData): Uint8Array {
  // A buffer that was transferred to another thread cannot be read.
  if (data.byteLength === 0) return new Uint8Array()
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data)
}

export function areSameBytes(one: Uint8Array, other: Uint8Array): boolean {
  const { length } = one
  if (length !== other.length) return false
  for (let i = 0; i < length; i++) if (one[i] !== other[i]) return false
  return true
}

/** A call takes a limited number of arguments. */
const BYTES_PER_CALL = 8192

/** Returns a string with one character for each byte. */
export function toBinaryString(bytes: Uint8Array): string {
  let key = ''
  for (let i = 0; i < bytes.length; i += BYTES_PER_CALL)
    key += Reflect.apply(String.fromCharCode, null, bytes.subarray(i, i + BYTES_PER_CALL)) as string
  return key
}
