// Serves routes such as `POST /users`. A route gets the JSON body and returns a status. With FIXED set, the services have no race.
const { createServer } = require('node:http')
const { json } = require('node:stream/consumers')

exports.isFixed = process.env.FIXED === 'true'

exports.serve = (routes) =>
  createServer(async (request, response) => {
    const route = routes[`${request.method} ${request.url}`]
    try {
      response.statusCode = route ? await route(request.method === 'GET' ? {} : await json(request)) : 404
    } catch {
      response.statusCode = 500
    }
    response.end()
  }).listen(3000)
