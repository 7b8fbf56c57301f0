// An ordinary service: it adds photos to the list of an album, which is an object in S3. With SAFE=1, it writes the list only if nobody else has changed it.
import { createServer } from 'node:http'
import { GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'

const s3 = new S3Client()
const album = { Bucket: 'albums', Key: 'summer.json' }

async function read() {
  try {
    const { Body, ETag } = await s3.send(new GetObjectCommand(album))
    return { photos: JSON.parse(await Body.transformToString()), condition: { IfMatch: ETag } }
  } catch (error) {
    if (error.name !== 'NoSuchKey') throw error
    return { photos: [], condition: { IfNoneMatch: '*' } }
  }
}

async function add(photo) {
  for (;;) {
    const { photos, condition } = await read()
    if (photos.includes(photo)) return
    const list = { ...album, Body: JSON.stringify([...photos, photo]) }
    try {
      await s3.send(new PutObjectCommand(process.env.SAFE ? { ...list, ...condition } : list))
      return
    } catch (error) {
      // Somebody else has changed the list: read it again.
      if (!['PreconditionFailed', 'ConditionalRequestConflict'].includes(error.name)) throw error
    }
  }
}

createServer((request, response) => {
  add(request.url.slice('/photos/'.length)).then(
    () => response.writeHead(201).end(),
    (error) => response.writeHead(503).end(error.message),
  )
}).listen(3000)
