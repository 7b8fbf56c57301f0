import { createHash } from 'node:crypto'
import type { Effects } from 'seedbed/server'
import { type Change, CHANGES, Contents, type StoredObject, type Upload } from './contents.js'
import { noSuchBucket, noSuchKey, noSuchUpload } from './errors.js'

/** The buckets of one incarnation of the server. Each change is on the disk before it is answered. */
export class Store {
  private readonly contents: Contents
  private count = 0

  constructor(
    private readonly effects: Effects,
    buckets: readonly string[],
  ) {
    this.contents = new Contents(effects.attempt(() => effects.env.disk.recover<Change>(CHANGES), []))
    const absent = buckets.filter((bucket) => !this.contents.buckets.has(bucket))
    this.change(...absent.map((bucket) => ({ bucket, exists: true })))
  }

  /** @throws DiskFullError when there is no space left */
  change(...changes: readonly Change[]): void {
    if (changes.length === 0) return
    const { disk } = this.effects.env
    this.effects.attempt(() => {
      // Only the first record can fail, so that the changes are atomic.
      changes.forEach((change, i) => disk.append(CHANGES, change, i === 0))
      disk.flushOnly([CHANGES])
    }, undefined)
    for (const change of changes) this.contents.apply(change)
  }

  get buckets(): ReadonlyMap<string, ReadonlyMap<string, StoredObject>> {
    return this.contents.buckets
  }

  get uploads(): ReadonlyMap<string, Upload> {
    return this.contents.uploads
  }

  /** @throws S3Error when the bucket does not exist */
  bucket(name: string): ReadonlyMap<string, StoredObject> {
    const bucket = this.buckets.get(name)
    if (bucket === undefined) throw noSuchBucket()
    return bucket
  }

  /** @throws S3Error when the bucket or the object does not exist */
  object(bucket: string, key: string): StoredObject {
    const object = this.bucket(bucket).get(key)
    if (object === undefined) throw noSuchKey()
    return object
  }

  /** @throws S3Error when the upload does not exist or belongs to another object */
  upload(id: string, bucket: string, key: string): Upload {
    const upload = this.contents.uploads.get(id)
    if (upload?.target.bucket !== bucket || upload.target.key !== key) throw noSuchUpload()
    return upload
  }

  /** Returns an ID that no request or upload has had before. */
  newId(): string {
    return md5(`${this.effects.random()} ${++this.count}`)
  }

  random(): number {
    return this.effects.random()
  }

  now(): number {
    return this.effects.now()
  }
}

/** Returns the MD5 hash of bytes, in hexadecimal. */
export const md5 = (data: string): string => createHash('md5').update(data, 'latin1').digest('hex')
