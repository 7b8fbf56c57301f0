// Leaves references to its exports where the process of the simulation could keep them, and exits.
const cluster = require('node:cluster')
const { channel, subscribe } = require('node:diagnostics_channel')
const { AsyncLocalStorage } = require('node:async_hooks')

const own = () => exports
subscribe('leaves', own)
channel('leaves').bindStore(new AsyncLocalStorage(), own)
cluster.on('exit', own)
Reflect.defineMetadata = own

// Bundlers create such objects for modules. The engine keeps the shape of this object once it has optimised the loop.
const compiled = Object.setPrototypeOf({ step: 1 }, null)
Object.defineProperty(compiled, `export${Date.now()}`, { get: own })
function count(object) {
  let sum = 0
  for (let i = 0; i < 10_000; i++) sum += object.step
  return sum
}
let rounds = 0
setInterval(() => (count(compiled) > 0 && ++rounds < 200) || process.exit(), 1)
