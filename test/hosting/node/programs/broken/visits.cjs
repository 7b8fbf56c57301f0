// Counts visits in Redis, at the port REDIS_PORT.
const express = require('express')
const Redis = require('ioredis')

const redis = new Redis({ host: 'redis', port: Number(process.env.REDIS_PORT ?? 6380), commandTimeout: 1000 })
redis.on('error', (error) => console.error(error.message))
express()
  .get('/', (_, response) =>
    redis.incr('visits').then(
      (visits) => response.json(visits),
      () => response.sendStatus(503),
    ),
  )
  .listen(3000)
