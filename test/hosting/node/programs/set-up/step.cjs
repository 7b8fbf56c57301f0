// Does what its argument says.
const { appendFileSync } = require('node:fs')
const { connect } = require('node:net')

const [word] = process.argv.slice(2)
console.log(`step ${word}`)
if (word === 'exits') process.exit(3)
if (word === 'throws') throw new Error('no such table')
if (word === 'rejects') void Promise.reject(new Error('no such row'))
if (word === 'rejects-later') setTimeout(async () => Promise.reject(new Error('no such row')), 250)
if (word === 'tolerates') {
  process.on('unhandledRejection', ({ message }) => appendFileSync('/data/steps', `${message}\n`))
  void Promise.reject(new Error('handled'))
}
if (word === 'stays') setInterval(() => {}, 1000)
appendFileSync('/data/steps', `${word} ${Math.random()}\n`)
const socket = connect(6379, 'cache', () => socket.write(`APPEND steps ${word}\r\n`))
socket.on('data', () => socket.end())
