/** An object in a bucket. */
export interface StoredObject {
  /** The bytes, one per character. */
  readonly data: string
  /** The entity tag, with its quotes. */
  readonly etag: string
  /** The time of its last change, ms since 1970. */
  readonly modified: number
  /** The headers that belong to it: its type, metadata and checksums. */
  readonly headers: Readonly<Record<string, string>>
  /** The sizes of its parts, bytes. Absent if it was uploaded at once. */
  readonly parts?: readonly number[]
  /** The ID of the multipart upload that created it. */
  readonly upload?: string
}

/** The object that a multipart upload will create. */
export interface Target {
  readonly bucket: string
  readonly key: string
  readonly headers: Readonly<Record<string, string>>
  /** The start of the upload, ms since 1970. */
  readonly initiated: number
  /** The algorithm of its checksum in lower case, and whether that covers the bytes instead of the checksums of the parts. */
  readonly checksum?: { readonly algorithm: string; readonly isFull: boolean }
}

/** A part of a multipart upload. */
export interface Part {
  readonly data: string
  readonly etag: string
  /** ms since 1970. */
  readonly modified: number
  /** The headers with its checksums. */
  readonly checksums: Readonly<Record<string, string>>
}

/** A multipart upload that has not been completed. */
export interface Upload {
  readonly target: Target
  readonly parts: Map<number, Part>
}

/** A change, as it is written to the disk. */
export type Change =
  | { readonly bucket: string; readonly exists: boolean }
  | { readonly bucket: string; readonly key: string; readonly object: StoredObject | null }
  | { readonly upload: string; readonly target: Target | null }
  | { readonly upload: string; readonly number: number; readonly part: Part }

/** The file on the disk that contains all changes. */
export const CHANGES = 's3 changes'

/** All buckets and uploads. */
export class Contents {
  readonly buckets = new Map<string, Map<string, StoredObject>>()
  readonly uploads = new Map<string, Upload>()

  constructor(changes: readonly Change[]) {
    for (const change of changes) this.apply(change)
  }

  apply(change: Change): void {
    const { buckets, uploads } = this
    if ('exists' in change) {
      if (change.exists) buckets.set(change.bucket, new Map())
      else buckets.delete(change.bucket)
    } else if ('object' in change) {
      const objects = buckets.get(change.bucket)!
      if (change.object === null) objects.delete(change.key)
      else objects.set(change.key, change.object)
    } else if ('part' in change) uploads.get(change.upload)!.parts.set(change.number, change.part)
    else if (change.target === null) uploads.delete(change.upload)
    else uploads.set(change.upload, { target: change.target, parts: new Map() })
  }
}
