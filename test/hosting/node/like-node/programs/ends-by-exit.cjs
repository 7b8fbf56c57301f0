// `process.exit` ends a program at once; its `exit` listeners may change the code, and only do what takes no time.
console.log('# an exit')
process.on('exit', (code) => {
  console.log('exit', code, process.exitCode)
  process.exitCode = 9
  process.nextTick(() => console.log('never'))
})
process.on('exit', (code) => console.log('second', code))
process.exitCode = 3
setTimeout(() => {
  process.nextTick(() => console.log('never'))
  try {
    process.exit()
  } finally {
    console.log('never')
  }
}, 5)
