// Mistakes in uploads and presigned URLs.
const { Readable } = require('node:stream')
const { probes, noted } = require('../../../../test/comparison/probes.cjs')
const { Bucket, s3, signed, err, put, amazon, hooks } = require('./api.cjs')

const body = async (Key, more) => (await s3.GetObject({ Key, ...more })).Body.transformToString()
const status = async (url, init) => {
  const r = await fetch(url, init)
  const t = noted(await r.text())
  return [r.status, /<Code>(\w+)/.exec(t)?.[1]]
}
const start = async (Key, more) => ({
  Key,
  UploadId: (await s3.CreateMultipartUpload({ Key, ...more })).UploadId,
})
const part = async (u, PartNumber, Body = 'x', more) => ({
  PartNumber,
  ETag: (await s3.UploadPart({ ...u, PartNumber, Body, ...more })).ETag,
})
const done = (u, Parts, more) => s3.CompleteMultipartUpload({ ...u, MultipartUpload: { Parts }, ...more })
const keys = async (k, more) => {
  const r = await s3.ListObjectsV2({ Prefix: k, ...more })
  return [
    r.Contents?.map((o) => o.Key.slice(k.length)),
    r.CommonPrefixes?.map((p) => p.Prefix.slice(k.length)),
    r.IsTruncated,
  ]
}

probes(
  {
    'a presigned URL for more than a week': async (k) => {
      await put(k)
      return status(
        (await signed('GetObject', { Key: k })).replace('X-Amz-Expires=60', 'X-Amz-Expires=604801'),
      )
    },
    'a presigned URL with another method': async (k) => {
      await put(k)
      return status(await signed('GetObject', { Key: k }), { method: 'PUT', body: 'y' })
    },
    'a presigned upload with a header that is not signed': amazon([403, 'AccessDenied'], async (k) =>
      status(await signed('PutObject', { Key: k }), {
        method: 'PUT',
        body: 'y',
        headers: { 'x-amz-meta-a': 'b' },
      }),
    ),
    'a presigned upload without its condition': amazon([403, 'SignatureDoesNotMatch'], async (k) =>
      status(await signed('PutObject', { Key: k, IfNoneMatch: '*' }), { method: 'PUT', body: 'y' }),
    ),
    'a presigned upload of a stream without a length': async (k) =>
      status(await signed('PutObject', { Key: k }), {
        method: 'PUT',
        body: Readable.toWeb(Readable.from([Buffer.from('a'), Buffer.from('b')])),
        duplex: 'half',
      }),
    'a download without a signature': async (k) => {
      await put(k)
      return status(`${process.env.URL}/${Bucket}/${k}`)
    },
    'a stream that is shorter than its length': async (k) => [
      await err(put(k, { Body: Readable.from([Buffer.from('abc')]), ContentLength: 9 })),
      await err(body(k)),
    ],
    'a list after a key, with folders': async (k) => {
      for (const x of ['a/1', 'a/2', 'b']) await put(k + x)
      return keys(k, { StartAfter: `${k}a/1`, Delimiter: '/' })
    },
    'a completion without the checksums of its parts': amazon('400 InvalidRequest', async (k) => {
      const u = await start(k, { ChecksumAlgorithm: 'CRC32' })
      return err(done(u, [await part(u, 1)]))
    }),
    'a part with another checksum': amazon('400 InvalidRequest', async (k) =>
      err(part(await start(k, { ChecksumAlgorithm: 'SHA256' }), 1)),
    ),
    'too many tags': async (k) => [
      await err(put(k, { Tagging: Array.from({ length: 11 }, (_, i) => `k${i}=v`).join('&') })),
      await err(put(k, { Tagging: 'a=1&a=2' })),
    ],
    'a wrong encryption': async (k) => err(put(k, { ServerSideEncryption: 'AES-256' })),
    'a presigned upload with type and metadata': async (k) => {
      const r = await status(
        await signed('PutObject', { Key: k, ContentType: 'image/png', Metadata: { a: 'b' } }),
        { method: 'PUT', body: 'y', headers: { 'content-type': 'image/png' } },
      )
      const h = await s3.HeadObject({ Key: k })
      return [r, h.ContentType, h.Metadata]
    },
    'an upload as lib-storage does it': async (k) => {
      const u = await start(k, { ChecksumAlgorithm: 'CRC32' })
      const { ETag, ChecksumCRC32 } = await s3.UploadPart({ ...u, PartNumber: 1, Body: 'x' })
      const r = await done(u, [{ PartNumber: 1, ETag, ChecksumCRC32 }])
      return [r.ChecksumCRC32, await body(k)]
    },
  },
  hooks,
)
