// Exports what the steps have left, and changes it.
const { appendFileSync, readFileSync } = require('node:fs')
const { connect } = require('node:net')

exports.seen = { file: readFileSync('/data/steps', 'utf8') }
appendFileSync('/data/steps', 'run\n')
const socket = connect(6379, 'cache', () => socket.write('GETSET steps run\r\n'))
socket.on('data', (data) => (exports.seen.redis = String(data).split('\r\n')[1]))
