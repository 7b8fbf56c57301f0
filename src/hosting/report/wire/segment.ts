/** A numbered part of the data that is sent in one direction of a connection. */
export interface Segment {
  readonly type: string
  readonly id: string
  readonly up: boolean
  readonly n?: number
  readonly data?: string
  readonly isJoined?: true
}

export function isSegment(payload: unknown): payload is Segment {
  const type = (payload as { type?: unknown } | null)?.type
  return typeof type === 'string' && type.startsWith('tcp ')
}
