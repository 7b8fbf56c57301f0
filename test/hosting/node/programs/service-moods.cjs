// Answers, hangs, ends at once or throws, as its first argument says.
const http = require('node:http')
const [mood] = process.argv.slice(2)

http
  .createServer((request, response) => {
    if (mood !== 'hangs') response.end('well')
  })
  .listen(80)
// Whoever hears of the end may ask for it again.
process.on('exit', () => process.exit(4))
if (mood === 'ends') setTimeout(() => process.exit(4), 200)
if (mood === 'throws') {
  setTimeout(() => {
    throw new TypeError('nobody catches this')
  }, 200)
}
