// Asks for what no simulation has, by name, and goes on without. What is called gets no arguments: in a real process it would do nothing.
const [wait, ...names] = process.argv.slice(2)
if (require('node:dns').getServers().length > 0) throw new Error('this is no simulation')

const { promiseHooks } = require('node:v8')
const globals = {
  global: globalThis,
  process,
  'process.report': process.report,
  'v8.promiseHooks': promiseHooks,
  URL,
}

async function ask() {
  for (const name of names) {
    const dot = name.lastIndexOf('.')
    const [where, key] = [name.slice(0, dot), name.slice(dot + 1)]
    const holder = globals[where] ?? require(where)
    try {
      await holder[key](...(name === 'inspector.open' ? [70_000] : []))
      console.log(`${name} was answered`)
    } catch (error) {
      console.log(String(error))
    }
  }
  console.log('goes on')
}

if (wait === 'at once') void ask()
else setTimeout(() => void ask(), 1)
