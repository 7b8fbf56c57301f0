// The client that the probes share.
const { isDeepStrictEqual } = require('node:util')
const S = require('@aws-sdk/client-s3')
const { getSignedUrl } = require('@aws-sdk/s3-request-presigner')
const { noted } = require('../../../../test/comparison/probes.cjs')

const client = new S.S3Client({
  endpoint: process.env.URL,
  forcePathStyle: true,
  region: 'eu-central-1',
  credentials: { accessKeyId: 'seedbed', secretAccessKey: 'seedbed-probes' },
  maxAttempts: 1,
  // MinIO closes a connection after some errors.
  requestHandler: { httpAgent: { keepAlive: !process.env.MINIO } },
})
const Bucket = process.env.PROBES_TOPIC
const command = (name, input) => new S[`${name}Command`]({ Bucket, ...input })
const s3 = new Proxy({}, { get: (_, name) => (input) => client.send(command(name, input)) })
const signed = (name, input, expiresIn = 60) => getSignedUrl(client, command(name, input), { expiresIn })
const show = (error) => `${noted(error).$metadata?.httpStatusCode} ${error.name}`
const err = (request) => request.then(() => 'ok', show)
const put = (Key, more) => s3.PutObject({ Key, Body: 'x', ...more })

/** A probe in which MinIO differs from Amazon S3. Our server must give Amazon's answer. */
const amazon = (answer, run) => ({
  run,
  allowed: (given) => Boolean(process.env.MINIO) || isDeepStrictEqual(given, answer),
})

let created
const hooks = {
  async before(unique) {
    await (created ??= s3.CreateBucket({}))
    return `${unique}-`
  },
  show,
}

module.exports = { Bucket, s3, signed, err, put, amazon, hooks }
