const { probes, sleep } = require('../../../../test/comparison/probes.cjs')
const { s3, signed, err, put, amazon, hooks } = require('./api.cjs')

probes(
  {
    'IfNoneMatch on existing': async (k) => {
      await put(k)
      return err(put(k, { IfNoneMatch: '*' }))
    },
    'IfMatch wrong': async (k) => {
      await put(k)
      return err(put(k, { IfMatch: '"0"' }))
    },
    'IfMatch on missing': amazon('404 NoSuchKey', async (k) => err(put(k, { IfMatch: '"0"' }))),
    '20 concurrent conditional writes': {
      allowed: (answers) =>
        answers.filter((one) => one === 'ok').length === 1 &&
        answers.every((one) => /^(ok|412|409 ConditionalRequestConflict)/.test(one)),
      run: async (k) =>
        await Promise.all(
          Array.from({ length: 20 }, () => err(put(k, { IfNoneMatch: '*', Body: 'x'.repeat(1e5) }))),
        ),
    },
    'get missing': (k) => err(s3.GetObject({ Key: k })),
    'head missing': (k) => err(s3.HeadObject({ Key: k })),
    'delete missing': (k) => err(s3.DeleteObject({ Key: k })),
    'get IfNoneMatch': async (k) => err(s3.GetObject({ Key: k, IfNoneMatch: (await put(k)).ETag })),
    'range past the end': async (k) => {
      await put(k)
      return err(s3.GetObject({ Key: k, Range: 'bytes=5-' }))
    },
    'empty list has no Contents': async () =>
      (await s3.ListObjectsV2({ Prefix: 'none' })).Contents ?? 'undefined',
    'list of 1001': {
      seconds: 200,
      run: async () => {
        for (let i = 0; i < 1001; i++) await put('many/' + i)
        const r = await s3.ListObjectsV2({ Prefix: 'many/', MaxKeys: 5000 })
        return [r.KeyCount, r.IsTruncated]
      },
    },
    'DeleteObjects with 1001 keys': () =>
      err(
        s3.DeleteObjects({
          Delete: { Objects: Array.from({ length: 1001 }, (_, i) => ({ Key: 'many/' + i })) },
        }),
      ),
    'DeleteObjects with no keys': () => err(s3.DeleteObjects({ Delete: { Objects: [] } })),
    'DeleteObjects with wrong ETag': amazon('ok', async (k) => {
      await put(k)
      await s3.DeleteObjects({ Delete: { Objects: [{ Key: k, ETag: '"0"' }] } })
      return err(s3.HeadObject({ Key: k }))
    }),
    'wrong ContentMD5': (k) => err(put(k, { ContentMD5: 'AAAAAAAAAAAAAAAAAAAAAA==' })),
    'wrong ChecksumSHA256': amazon('400 BadDigest', (k) =>
      err(put(k, { ChecksumSHA256: 'A'.repeat(43) + '=' })),
    ),
    'key of 1100 bytes': () => err(put('k'.repeat(1100))),
    'metadata of 3 KB': (k) => err(put(k, { Metadata: { a: 'x'.repeat(3000) } })),
    'key with ..': amazon(['dots/a/../b'], async () => {
      await put('dots/a/../b')
      return (await s3.ListObjectsV2({ Prefix: 'dots/' })).Contents.map((o) => o.Key)
    }),
    'LastModified in lists has whole seconds': amazon(true, async (k) => {
      await sleep(123)
      await put(k)
      return (
        +(await s3.ListObjectsV2({ Prefix: k })).Contents[0].LastModified ===
        +(await s3.HeadObject({ Key: k })).LastModified
      )
    }),
    'GetObject with VersionId': async (k) => {
      await put(k)
      return err(s3.GetObject({ Key: k, VersionId: 'nope' }))
    },
    'DeleteObject with VersionId': async (k) => {
      await put(k)
      await err(s3.DeleteObject({ Key: k, VersionId: 'nope' }))
      return err(s3.HeadObject({ Key: k }))
    },
    GetObjectTagging: async (k) => {
      await put(k)
      return err(s3.GetObjectTagging({ Key: k }))
    },
    'small parts': async (Key) => {
      const { UploadId } = await s3.CreateMultipartUpload({ Key })
      const Parts = []
      for (const PartNumber of [1, 2])
        Parts.push({ PartNumber, ETag: (await s3.UploadPart({ Key, UploadId, PartNumber, Body: 'x' })).ETag })
      return err(s3.CompleteMultipartUpload({ Key, UploadId, MultipartUpload: { Parts } }))
    },
    'Complete twice': amazon(['ok', 'ok'], async (Key) => {
      const { UploadId } = await s3.CreateMultipartUpload({ Key })
      const Parts = [
        { PartNumber: 1, ETag: (await s3.UploadPart({ Key, UploadId, PartNumber: 1, Body: 'x' })).ETag },
      ]
      const c = () => err(s3.CompleteMultipartUpload({ Key, UploadId, MultipartUpload: { Parts } }))
      return [await c(), await c()]
    }),
    'ListParts MaxParts 2 of 3': async (Key) => {
      const { UploadId } = await s3.CreateMultipartUpload({ Key })
      for (const PartNumber of [1, 2, 3]) await s3.UploadPart({ Key, UploadId, PartNumber, Body: 'x' })
      const r = await s3.ListParts({ Key, UploadId, MaxParts: 2 })
      return [r.Parts.length, r.IsTruncated]
    },
    'ListMultipartUploads has Initiated': async (Key) => {
      await s3.CreateMultipartUpload({ Key })
      return (await s3.ListMultipartUploads({ Prefix: Key })).Uploads[0].Initiated instanceof Date
    },
    'presigned URL expires': async (Key) => {
      await put(Key)
      const u = await signed('GetObject', { Key }, 2)
      const a = (await fetch(u)).status
      await sleep(3000)
      return [a, (await fetch(u)).status]
    },
    'delete bucket that is not empty': () => err(s3.DeleteBucket({})),
  },
  hooks,
)
