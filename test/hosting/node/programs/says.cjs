// Says a text to a host, or without a host to each client.
const net = require('node:net')

const [text, host] = process.argv.slice(2)
const say = (socket) => socket.resume().end(text)
if (host === undefined) net.createServer(say).listen(4000)
else say(net.connect(4000, host))
