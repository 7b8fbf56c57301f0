const { Readable } = require('node:stream')
const { probes } = require('../../../../test/comparison/probes.cjs')
const { Bucket, s3, signed, err, put, amazon, hooks } = require('./api.cjs')

const pick = (answer, names) => names.split(' ').map((name) => answer[name])
const head = async (Key, names, more) => pick(await s3.HeadObject({ Key, ...more }), names)
const text = async (Key, more) => (await s3.GetObject({ Key, ...more })).Body.transformToString()
const copy = (Key, more) => s3.CopyObject({ Key: `${Key}copy`, CopySource: `${Bucket}/${Key}`, ...more })
/** Begins an upload with one part. */
async function upload(Key, more, part) {
  const { UploadId } = await s3.CreateMultipartUpload({ Key, ...more })
  const sent = await s3.UploadPart({ Key, UploadId, PartNumber: 1, Body: 'x', ...part })
  const complete = (input, fields) =>
    s3.CompleteMultipartUpload({
      Key,
      UploadId,
      MultipartUpload: { Parts: [{ PartNumber: 1, ETag: sent.ETag, ...fields }] },
      ...input,
    })
  return { UploadId, sent, complete }
}
/** Defines a probe that begins with an object. */
const stored = (run) => async (key) =>
  run(key, await put(key, { Body: 'abcdef', Metadata: { a: '1' }, ContentType: 'text/plain' }))

probes(
  {
    'headers of an object': async (k) => {
      await put(k, {
        CacheControl: 'no-cache',
        ContentDisposition: 'inline',
        ContentEncoding: 'gzip',
        ContentLanguage: 'de',
        Metadata: { Big: 'A' },
      })
      return head(
        k,
        'CacheControl ContentDisposition ContentEncoding ContentLanguage Metadata ContentType AcceptRanges ETag',
      )
    },
    'empty object': async (k) => {
      await put(k, { Body: '' })
      return [await text(k), await err(text(k, { Range: 'bytes=0-' }))]
    },
    stream: async (k) => {
      await put(k, { Body: Readable.from([Buffer.from('abc')]), ContentLength: 3 })
      return [await text(k), await head(k, 'ContentEncoding ChecksumCRC32', { ChecksumMode: 'ENABLED' })]
    },
    ranges: stored(async (k) => [
      await text(k, { Range: 'bytes=-2' }),
      await text(k, { Range: 'bytes=4-99' }),
      await head(k, 'ContentLength ContentRange', { Range: 'bytes=1-2' }),
    ]),
    'range and part number': stored((k) => err(text(k, { Range: 'bytes=0-1', PartNumber: 1 }))),
    'conditions on times': stored(async (k) => [
      await err(text(k, { IfModifiedSince: (await head(k, 'LastModified'))[0] })),
      await err(text(k, { IfUnmodifiedSince: new Date(1e12) })),
    ]),
    checksums: async (k) => {
      const found = []
      for (const name of ['CRC32', 'CRC32C', 'CRC64NVME', 'SHA1', 'SHA256']) {
        await put(k, { ChecksumAlgorithm: name })
        found.push(await head(k, `Checksum${name}`, { ChecksumMode: 'ENABLED' }))
      }
      return found
    },
    'wrong CRC32': amazon('400 BadDigest', (k) => err(put(k, { ChecksumCRC32: 'AAAAAA==' }))),
    'MD5 in hexadecimal': (k) => err(put(k, { ContentMD5: '9dd4e461268c8034f5c8564e155c67a6' })),
    'storage class': async (k) => {
      await put(k, { StorageClass: 'REDUCED_REDUNDANCY' })
      return [
        await head(k, 'StorageClass'),
        (await s3.ListObjectsV2({ Prefix: k })).Contents[0].StorageClass,
        await err(put(k, { StorageClass: 'FAST' })),
      ]
    },
    'tags of a new object': async (k) => {
      await put(k, { Tagging: 'a=1&b=2' })
      const { TagCount, Body } = await s3.GetObject({ Key: k })
      return [TagCount, await Body.transformToString()]
    },
    'private ACL': (k) => err(put(k, { ACL: 'private' })),
    'object lock': (k) => err(put(k, { ObjectLockLegalHoldStatus: 'ON' })),
    'version null': stored((k) => text(k, { VersionId: 'null' })),
    'copy of a version': stored((k) => err(copy(k, { CopySource: `${Bucket}/${k}?versionId=nope` }))),
    'copy keeps metadata': stored(async (k) => {
      await copy(k, { Metadata: { b: '2' } })
      return head(`${k}copy`, 'Metadata ContentType ETag')
    }),
    'copy replaces metadata': stored(async (k) => {
      await copy(k, { Metadata: { b: '2' }, ContentType: 'a/b', MetadataDirective: 'REPLACE' })
      return head(`${k}copy`, 'Metadata ContentType')
    }),
    'invalid copies': stored(async (k) => [
      await err(copy(k, { Key: k })),
      await err(copy(`${k}none`)),
      await err(copy(k, { CopySource: 'nothing' })),
      await err(copy(k, { MetadataDirective: 'MERGE' })),
      await err(copy(k, { CopySourceIfMatch: '"0"' })),
    ]),
    'pages with folders': async (k) => {
      for (const name of ['a/1', 'a/2', 'b', 'c/1', 'd e+f']) await put(k + name)
      const pages = []
      let ContinuationToken
      do {
        const page = await s3.ListObjectsV2({ Prefix: k, Delimiter: '/', MaxKeys: 2, ContinuationToken })
        pages.push([page.KeyCount, page.CommonPrefixes, page.Contents?.map(({ Key }) => Key)])
        ContinuationToken = page.NextContinuationToken
      } while (ContinuationToken)
      return pages
    },
    'invalid lists': async () => [
      await err(s3.ListObjectsV2({ MaxKeys: -1 })),
      await err(s3.ListObjectsV2({ ContinuationToken: '!' })),
      await err(s3.ListObjectsV2({ EncodingType: 'x' })),
      await err(s3.ListObjectsV2({ Bucket: 'nowhere' })),
    ],
    'owners in lists': stored(async (k) =>
      [
        await s3.ListObjectsV2({ Prefix: k }),
        await s3.ListObjectsV2({ Prefix: k, FetchOwner: true }),
        await s3.ListObjects({ Prefix: k }),
      ].map(({ Contents }) => typeof Contents[0].Owner),
    ),
    'buckets with a prefix': amazon([], async () => (await s3.ListBuckets({ Prefix: 'none' })).Buckets ?? []),
    'invalid names of buckets': async () => [
      await err(s3.CreateBucket({ Bucket: 'a..b' })),
      await err(s3.CreateBucket({ Bucket: 'Big' })),
      await err(s3.CreateBucket({})),
    ],
    'quiet deletion': stored(async (k) =>
      pick(
        await s3.DeleteObjects({ Delete: { Quiet: true, Objects: [{ Key: k }, { Key: 'none' }] } }),
        'Deleted Errors',
      ),
    ),
    'deletion of a version in a batch': stored(async (k) => {
      await err(s3.DeleteObjects({ Delete: { Objects: [{ Key: k, VersionId: 'nope' }] } }))
      return err(head(k, 'ETag'))
    }),
    'upload keeps its headers': async (k) => {
      await (await upload(k, { ContentType: 'a/b', Metadata: { a: '1' } })).complete()
      return head(k, 'ContentType Metadata ETag')
    },
    'upload with checksums': async (k) => {
      const { sent, complete } = await upload(
        k,
        { ChecksumAlgorithm: 'SHA256' },
        { ChecksumAlgorithm: 'SHA256' },
      )
      return [
        sent.ChecksumSHA256,
        (await complete({}, { ChecksumSHA256: sent.ChecksumSHA256 })).ChecksumSHA256,
        await head(k, 'ChecksumSHA256', { ChecksumMode: 'ENABLED' }),
      ]
    },
    'part with a wrong MD5': (k) => err(upload(k, {}, { ContentMD5: 'AAAAAAAAAAAAAAAAAAAAAA==' })),
    'Complete after Abort': async (Key) => {
      const { UploadId, complete } = await upload(Key)
      await s3.AbortMultipartUpload({ Key, UploadId })
      return err(complete())
    },
    'Complete again does not undo a later write': async (k) => {
      const { complete } = await upload(k)
      await complete()
      await put(k, { Body: 'new' })
      await err(complete())
      return text(k)
    },
    'Complete on a condition': stored(async (k) => err((await upload(k)).complete({ IfNoneMatch: '*' }))),
    'copy of a part beyond the end': stored(async (Key) =>
      err(
        s3.UploadPartCopy({
          Key,
          UploadId: (await upload(Key)).UploadId,
          PartNumber: 2,
          CopySource: `${Bucket}/${Key}`,
          CopySourceRange: 'bytes=0-99',
        }),
      ),
    ),
    'parts after a marker': async (Key) => {
      const { UploadId } = await upload(Key)
      for (const PartNumber of [2, 3]) await s3.UploadPart({ Key, UploadId, PartNumber, Body: 'x' })
      const page = await s3.ListParts({ Key, UploadId, PartNumberMarker: '1', MaxParts: 1 })
      return [
        page.Parts.map(({ PartNumber, LastModified }) => [PartNumber, typeof LastModified]),
        page.NextPartNumberMarker,
      ]
    },
    'pages of uploads': async (Key) => {
      for (let i = 0; i < 3; i++) await upload(Key)
      const page = await s3.ListMultipartUploads({ Prefix: Key, MaxUploads: 2 })
      return [page.Uploads.length, page.IsTruncated]
    },
    'presigned upload': async (Key) => [
      (await fetch(await signed('PutObject', { Key }), { method: 'PUT', body: 'abc' })).status,
    ],
    'presigned download with a name': stored(async (Key) =>
      (await fetch(await signed('GetObject', { Key, ResponseContentDisposition: 'attachment' }))).headers.get(
        'content-disposition',
      ),
    ),
  },
  hooks,
)
