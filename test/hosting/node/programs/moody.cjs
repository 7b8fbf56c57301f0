// A service or a worker whose behaviour is given as JSON in its first argument. Times are in ms since the beginning of the run.
const http = require('node:http')
const net = require('node:net')

const { port, listensAt = 0, status = 200, warmAt = 0, routes = {}, ...other } = JSON.parse(process.argv[2])
const { says = [], exits, exitsAfter = 0, needs, connects, polls } = other
const now = () => Date.now() - Date.parse('2030-01-01')

for (const text of says) process.stdout.write(text)
if (exits !== undefined) setTimeout(() => process.exit(exits), exitsAfter)
if (needs !== undefined) net.connect(needs).on('error', () => process.exit(1))
if (port === undefined) setInterval(() => {}, 60_000)
else setTimeout(() => http.createServer(answer).listen(port), listensAt)
if (connects !== undefined) connect()
if (polls !== undefined) setInterval(() => http.get(polls, (reply) => reply.resume()), 500)

function answer({ url }, response) {
  if (url === '/throw') throw new Error('broken route')
  const own = now() < warmAt ? 503 : (routes[url] ?? status)
  if (own === 500) console.error('Error: relation "users" does not exist')
  if (own !== 'never') response.writeHead(own, { location: '/moved' }).end(`status ${own}`)
}

function connect() {
  net
    .connect(connects)
    .on('error', (error) => console.log(error.message))
    .on('close', () => setTimeout(connect, 1000))
}
