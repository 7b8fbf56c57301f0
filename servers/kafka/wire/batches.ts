import { crc32c, int16, int32, int64, int8, encodeInt16, encodeInt32, encodeInt64 } from './bytes.js'

/**
 * The header of a record batch, which has 61 bytes. Brokers store batches as they were sent and write only the offset and the leader's epoch, which the
 * checksum does not cover.
 */
export interface BatchHeader {
  readonly base: number
  /** The offset after its last record. */
  readonly next: number
  readonly compression: number
  /** The newest time of its records, ms since 1970. */
  readonly timestamp: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly sequence: number
  /** Whether the broker has replaced the times of its records with `timestamp`. */
  readonly hasAppendTime: boolean
  /** Whether it belongs to a transaction. */
  readonly isTransactional: boolean
  /** Whether it marks the end of a transaction. */
  readonly isControl: boolean
}

export const HEADER = 61

export function headerOf(bytes: string, at = 0): BatchHeader {
  const attributes = int16(bytes, at + 21)
  const base = int64(bytes, at)
  return {
    base,
    next: base + int32(bytes, at + 23) + 1,
    compression: attributes & 7,
    timestamp: int64(bytes, at + 35),
    producerId: int64(bytes, at + 43),
    producerEpoch: int16(bytes, at + 51),
    sequence: int32(bytes, at + 53),
    hasAppendTime: (attributes & 8) !== 0,
    isTransactional: (attributes & 16) !== 0,
    isControl: (attributes & 32) !== 0,
  }
}

/** Splits bytes into whole batches. */
export function batchesIn(bytes: string): readonly string[] {
  const batches: string[] = []
  for (let at = 0; at + HEADER <= bytes.length;) {
    const end = at + 12 + int32(bytes, at + 8)
    if (end > bytes.length || end < at + HEADER) break
    batches.push(bytes.slice(at, end))
    at = end
  }
  return batches
}

/** Returns whether the format is the current one and the checksum is right. */
export const isSound = (batch: string): boolean =>
  int8(batch, 16) === 2 && int32(batch, 17) >>> 0 === crc32c(batch.slice(21))

/** Returns the batch with its offset and the epoch of the leader that writes it. */
export const placed = (batch: string, base: number, epoch: number): string =>
  encodeInt64(base) + batch.slice(8, 12) + encodeInt32(epoch) + batch.slice(16)

/** Returns the batch with the time of the broker for all its records. */
export function stamped(batch: string, time: number): string {
  const checked =
    encodeInt16(int16(batch, 21) | 8) + batch.slice(23, 35) + encodeInt64(time) + batch.slice(43)
  return batch.slice(0, 17) + encodeInt32(crc32c(checked)) + checked
}

/** Returns the batch that ends a transaction in a partition. */
export function marker(producerId: number, epoch: number, commits: boolean, time: number): string {
  // Length 16, attributes, time, offset, a key of 4 bytes (version, type), a value of 6 bytes (version, epoch of the coordinator), no headers.
  const record = `\x20\0\0\0\x08\0\0\0${commits ? '\x01' : '\0'}\x0c\0\0\0\0\0\0\0`
  const times = encodeInt64(time) + encodeInt64(time)
  const content =
    encodeInt16(48) +
    encodeInt32(0) +
    times +
    encodeInt64(producerId) +
    encodeInt16(epoch) +
    encodeInt32(-1) +
    encodeInt32(1)
  const checked = content + record
  return (
    encodeInt64(0) +
    encodeInt32(9 + checked.length) +
    encodeInt32(0) +
    '\x02' +
    encodeInt32(crc32c(checked)) +
    checked
  )
}

/** Returns whether a marker commits its transaction. */
export const commitsIn = (marker: string): boolean => int16(marker, HEADER + 7) === 1
