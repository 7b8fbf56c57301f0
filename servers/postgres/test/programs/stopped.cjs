const pg = require('pg')

const client = new pg.Client('postgres://postgres@db/postgres')
exports.errors = []
client.on('error', ({ code }) => exports.errors.push(code))
void client.connect()
setInterval(() => {}, 1000)
