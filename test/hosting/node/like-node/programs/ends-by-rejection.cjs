// So does a rejection.
console.log('# a rejection')
process.on('exit', (code) => console.log('exit', code))
setTimeout(() => console.log('never'), 20)
const fail = async () => {
  throw new TypeError('of a promise')
}
setTimeout(() => void fail(), 5)
