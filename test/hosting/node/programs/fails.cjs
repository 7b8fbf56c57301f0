// Says with which code it ends by an error.
process.on('exit', (code) => console.log('ends with', code))
setTimeout(() => {
  throw new Error('boom')
}, 10)
