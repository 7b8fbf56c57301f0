// A service that asks another one only once, at its start.
const http = require('node:http')

const greeting = fetch('http://server/').then((response) => response.text())
http.createServer((_request, response) => void greeting.then((text) => response.end(text))).listen(80)
