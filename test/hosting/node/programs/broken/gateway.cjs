// Passes requests to UPSTREAM.
require('express')()
  .get('/', async (_, response) => {
    const url = `${process.env.UPSTREAM ?? 'http://localhost:3000'}/api/orders/1`
    const reply = await fetch(url, { signal: AbortSignal.timeout(1000) }).catch(() => undefined)
    response.sendStatus(reply?.ok ? 200 : 502)
  })
  .listen(8080)
