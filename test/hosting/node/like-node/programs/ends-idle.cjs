// A program that has nothing more to do ends, unless `beforeExit` gives it something.
console.log('# an idle program')
let times = 0
process.on('beforeExit', (code) => {
  console.log('beforeExit', code, process.exitCode)
  if (++times === 1) setTimeout(() => console.log('went on'), 5)
  if (times === 2) process.exitCode = 4
})
process.on('exit', (code) => {
  console.log('exit', code, process.exitCode)
  setTimeout(() => console.log('never'), 0)
})
setTimeout(() => console.log('timer'), 5)
setTimeout(() => console.log('never'), 50_000).unref()
setInterval(() => console.log('never'), 50_000).unref()
require('node:net').createServer().listen(0, '127.0.0.1').unref()
