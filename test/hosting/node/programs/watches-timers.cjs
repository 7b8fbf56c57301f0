// Starts timers of all forms before, between and after flushes. Prints each that is early, and each step back of the clock.
const fs = require('node:fs')
const { setTimeout: sleep } = require('node:timers/promises')

function watchTimers(report) {
  let latest = 0
  const read = () => {
    const now = performance.now()
    if (now < latest) report(`the clock went from ${latest} to ${now}`)
    return (latest = now)
  }
  const watch = (ms, start) => {
    const since = read()
    start(() => report(read() - since < ms - 1e-6 ? `${ms} ms took ${latest - since}` : 'on time'))
  }
  const flush = () => fs.appendFileSync('/data/log', 'a', { flush: true })
  let round = 0
  const tick = () => {
    watch(500, (done) => setTimeout(() => done(), 500))
    if (++round % 2 === 0) flush()
    watch(70, (done) => void sleep(70).then(done))
    fs.appendFile('/data/other', 'a', { flush: true }, () => {})
    if (round % 3 === 0) flush()
    watch(1300, (done) => AbortSignal.timeout(1300).addEventListener('abort', done))
    if (round % 5 === 0) flush()
    setTimeout(tick, 211)
  }
  setTimeout(tick, 10)
}

module.exports = { watchTimers }
if (require.main === module) watchTimers(console.log)
