const readline = require('node:readline')
const promises = require('node:readline/promises')
const { PassThrough, Readable } = require('node:stream')
const { cases, described, outcome, wait } = require('./lib/cases.cjs')

cases({
  async 'lines of a stream'() {
    const lines = readline.createInterface({
      input: Readable.from(['one\ntw', 'o\r\n', '\n', 'last']),
      crlfDelay: Infinity,
    })
    for await (const line of lines) console.log(JSON.stringify(line))
  },
  async events() {
    const input = new PassThrough()
    const lines = readline.createInterface({ input })
    lines.on('line', (line) => console.log('line', line)).on('close', () => console.log('close'))
    input.write('a\nb')
    await wait(1)
    input.end()
    await wait(1)
  },
  async questions() {
    const input = new PassThrough()
    const output = new PassThrough()
    const asking = promises.createInterface({ input, output })
    const answer = asking.question('name? ')
    input.write('seed\n')
    console.log(await answer, String(output.read()))
    console.log(await outcome(() => asking.question('more? ', { signal: AbortSignal.abort() })))
    asking.close()
    console.log(await Promise.race([outcome(() => asking.question('closed? ')), wait(5)]))
  },
  'wrong input': () => console.log(outcome(() => readline.createInterface({ input: 5 }))),
  async 'a missing file'() {
    const lines = readline.createInterface({ input: require('node:fs').createReadStream('/nowhere') })
    lines.on('line', () => {})
    await new Promise((resolve) =>
      process.once('uncaughtException', (error) => resolve(console.log(described(error)))),
    )
  },
})
