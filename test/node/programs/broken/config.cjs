// Needs API_KEY, and says so on standard output.
const express = require('express')
const log = require('pino')()

if (!process.env.API_KEY) {
  log.fatal('config error: API_KEY is missing')
  process.exit(1)
}
express()
  .get('/', (_, response) => response.send('ok'))
  .listen(process.env.PORT ?? 3000)
