import http2 from 'node:http2'
import { bytesOf, numberAt } from '../../http2/frames.js'

export type Settings = Required<Omit<http2.Settings, 'customSettings'>> & {
  readonly maxHeaderSize: number
  readonly customSettings?: Readonly<Record<number, number>>
}

/** The size of a flow-control window at the start, and its largest size (RFC 9113, section 6.9). */
export const [FIRST_WINDOW, LARGEST_WINDOW] = [65_535, 2 ** 31 - 1]

/** The settings of one side until it sends others (section 6.5.2). */
export const INITIAL: Settings = {
  headerTableSize: 4096,
  enablePush: true,
  initialWindowSize: FIRST_WINDOW,
  maxFrameSize: 16_384,
  maxConcurrentStreams: 2 ** 32 - 1,
  maxHeaderListSize: 2 ** 32 - 1,
  maxHeaderSize: 2 ** 32 - 1,
  enableConnectProtocol: false,
}

/** Returns the payload of a SETTINGS frame. Node's function checks the values. They are sorted, so that its version has no effect. */
export function packed(settings: http2.Settings = {}): string {
  const bytes = http2.getPackedSettings(settings)?.toString('latin1') ?? ''
  return (bytes.match(/[^]{6}/g) ?? []).sort().join('')
}

/**
 * Returns the settings after a SETTINGS frame.
 *
 * @param custom - the numbers of the unknown settings to keep. Default: all
 */
export function changed(before: Settings, payload: string, custom?: readonly number[]): Settings {
  const isKept = (id: number): boolean => id <= 6 || id === 8 || (custom?.includes(id) ?? true)
  const kept = (payload.match(/[^]{6}/g) ?? []).filter((entry) => isKept(numberAt(entry, 0, 2)))
  const now = http2.getUnpackedSettings(Buffer.from(kept.join(''), 'latin1')) as Partial<Settings>
  const customSettings = now.customSettings && { ...before.customSettings, ...now.customSettings }
  return { ...before, ...now, ...(customSettings && { customSettings }) }
}

/** The number of bytes that a peer may send on a stream or on a connection. It grows again when the program has read them. */
export class ReceiveWindow {
  /** The bytes that have arrived since the last WINDOW_UPDATE. */
  used = 0
  private consumed = 0

  constructor(public size: number) {}

  /** Counts bytes as read. Returns the payload of a WINDOW_UPDATE when half of the window is free again, as nghttp2 does. */
  consume(count: number): string | undefined {
    this.consumed += count
    if (this.consumed === 0 || this.consumed < Math.floor(this.size / 2)) return undefined
    const increment = bytesOf(this.consumed)
    this.used -= this.consumed
    this.consumed = 0
    return increment
  }
}
