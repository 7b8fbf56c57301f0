// Takes orders by HTTP, and ends if one arrives twice. It greets subscribers at another port, and echoes their bytes.
const orders = new Set()
require('node:http')
  .createServer(({ url }, response) => {
    if (orders.has(url)) throw new Error('an order has arrived twice')
    if (url !== '/rate') orders.add(url)
    setTimeout(() => response.end('{"rate":2}'), 20)
  })
  .listen(4000).keepAliveTimeout = 600_000
require('node:net')
  .createServer((socket) => socket.on('error', () => {}).pipe(socket))
  .listen(4001)
