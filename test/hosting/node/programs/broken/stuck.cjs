// Its middleware calls `next` only if NEXT is set.
require('express')()
  .use((request, _, next) => {
    console.log(`${request.method} ${request.url}`)
    if (process.env.NEXT) next()
  })
  .get('/', (_, response) => response.send('ok'))
  .listen(3000)
