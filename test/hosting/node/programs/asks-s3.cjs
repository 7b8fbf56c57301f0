// Sends the commands that it is asked to send, with @aws-sdk/client-s3. Each request is a list of commands and their inputs. Commands with an `UploadId` belong to the last upload.
const { createServer } = require('node:http')
const { setTimeout: sleep } = require('node:timers/promises')
const aws = require('@aws-sdk/client-s3')
const { getSignedUrl } = require('@aws-sdk/s3-request-presigner')

const s3 = new aws.S3Client({
  endpoint: 'http://s3',
  region: 'eu-central-1',
  credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
})

let upload

/** Creates a presigned URL for a command, waits, and requests it without the client. */
async function visit({ name, input, seconds = 60, waits = 0, ...request }) {
  const url = await getSignedUrl(s3, new aws[`${name}Command`](input), { expiresIn: seconds })
  await sleep(waits)
  const response = await fetch(url, request)
  return { status: response.status, type: response.headers.get('content-type'), Body: await response.text() }
}

async function send([name, input]) {
  if (name === 'url') return visit(input)
  if ('UploadId' in input) input.UploadId = upload
  try {
    const { $metadata, Body, ...output } = await s3.send(new aws[`${name}Command`](input))
    upload = output.UploadId ?? upload
    return {
      status: $metadata.httpStatusCode,
      ...output,
      ...(Body && { Body: await Body.transformToString() }),
    }
  } catch (error) {
    return {
      error: error.name,
      status: error.$metadata?.httpStatusCode,
      ...(!error.$metadata && { message: error.stack }),
    }
  }
}

createServer(async (request, response) => {
  let text = ''
  for await (const part of request) text += part
  const answers = []
  for (const command of JSON.parse(text)) answers.push(await send(command))
  response.end(JSON.stringify(answers))
}).listen(80)
