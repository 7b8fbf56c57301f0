// Changes built-in objects as polyfills do, and reports what it sees of the changes of others.
const { createServer } = require('node:http')

const name = process.env.NAME
const registry = Symbol.for('test.registry')
const atStart = {
  added: Array.prototype.owner,
  registry: Reflect[registry],
  text: String(() => {}),
  late: JSON.late,
  queue: setTimeout.queue ?? setImmediate.queue ?? performance.queue,
}

if (name !== 'plain') {
  Array.prototype.owner = name
  setTimeout.queue = setImmediate.queue = performance.queue = name
  Object.defineProperty(Reflect, registry, { value: name, configurable: false })
  const { toString } = Function.prototype
  Function.prototype.toString = function () {
    return `${name} ${toString.call(this)}`
  }
  setTimeout(() => (JSON.late = name), 100)
}

createServer((_, response) => {
  const now = { added: Array.prototype.owner, registry: Reflect[registry], text: String(() => {}) }
  response.end(JSON.stringify({ atStart, now }))
}).listen(80)
