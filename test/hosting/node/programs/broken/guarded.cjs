// Has one route, which needs a token.
require('express')()
  .use((request, response, next) =>
    process.env.TOKEN && request.get('authorization') !== `Bearer ${process.env.TOKEN}`
      ? response.status(401).json({ error: 'a token is required' })
      : next(),
  )
  .get('/api/orders/:id', (request, response) => response.json(request.params))
  .listen(3000)
