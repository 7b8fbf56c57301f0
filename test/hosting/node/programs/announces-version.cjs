// Connects with three clients that send the version of Node to their servers.
const { HeadBucketCommand, S3Client } = require('@aws-sdk/client-s3')
const amqp = require('amqplib')
const { MongoClient } = require('mongodb')

async function start() {
  await (await amqp.connect('amqp://rabbitmq')).close()
  await (await MongoClient.connect('mongodb://db')).close()
  await new S3Client().send(new HeadBucketCommand({ Bucket: 'albums' }))
  console.log('connected')
}

void start()
