// A signal without a listener ends a program at once, without its `exit` event.
console.log('# a signal')
process.on('exit', () => console.log('never'))
setTimeout(() => {
  process.kill(process.pid, 'SIGTERM')
  console.log('never')
}, 5)
setTimeout(() => console.log('never'), 20)
