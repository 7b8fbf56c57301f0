// Asks two services side by side, with a time limit.
import express from 'express'

const ask = async (host) =>
  (await fetch(`http://${host}:3000/`, { signal: AbortSignal.timeout(2000) })).text()

express()
  .get('/', async (_request, response) => {
    try {
      response.json(await Promise.all([ask('hello'), ask('notes')]))
    } catch {
      response.sendStatus(503)
    }
  })
  .listen(3000)
