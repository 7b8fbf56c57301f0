// Does what its argument says.
const { appendFileSync } = require('node:fs')
const { connect } = require('node:net')

const [word] = process.argv.slice(2)
console.log(`step ${word}`)
if (word === 'exits') process.exit(3)
if (word === 'throws') throw new Error('no such table')
if (word === 'stays') setInterval(() => {}, 1000)
appendFileSync('/data/steps', `${word} ${Math.random()}\n`)
const socket = connect(6379, 'cache', () => socket.write(`APPEND steps ${word}\r\n`))
socket.on('data', () => socket.end())
