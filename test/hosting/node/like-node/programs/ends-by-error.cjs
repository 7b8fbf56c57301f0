// An error that nobody catches ends a program with code 1, after its `exit` event.
console.log('# an error')
process.on('exit', (code) => console.log('exit', code))
process.on('beforeExit', () => console.log('never'))
setTimeout(() => console.log('never'), 20)
const fail = () => {
  Promise.resolve().then(() => console.log('never'))
  throw new RangeError('of a timer')
}
setTimeout(() => fail(), 5)
