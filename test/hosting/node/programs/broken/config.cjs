// Needs API_KEY, and says so on standard output.
const express = require('express')

if (!process.env.API_KEY) {
  console.log(JSON.stringify({ level: 60, time: Date.now(), msg: 'config error: API_KEY is missing' }))
  process.exit(1)
}
express()
  .get('/', (_, response) => response.send('ok'))
  .listen(process.env.PORT ?? 3000)
