// Loads modules in many ways, and changes how they are loaded. Run by Node itself and in a simulation, it says the same.
const Module = require('node:module')
const path = require('node:path')
const fs = require('node:fs')

const say = (name, value) => console.log(`${name}: ${JSON.stringify(value)}`)
const shown = (error) => [error.name, error.code, error.message.replaceAll(__dirname, '.')]

say('for require', require('./modules/for-require.mjs'))
say('this module', [require.main === module, module instanceof Module, module.children.length])

const { require: original } = Module.prototype
const asked = []
Module.prototype.require = function (id) {
  asked.push(id)
  return original.call(this, id)
}
require('./modules/c.cjs')
Module.prototype.require = original
say('followed', asked)

const notInstalled = 'mocked'
const { _load: load } = Module
Module._load = (id, ...rest) => (id === notInstalled ? 'a mock' : load(id, ...rest))
say('mocked', require(notInstalled))

const first = require('./modules/c.cjs')
delete require.cache[require.resolve('./modules/c.cjs')]
say('loaded anew', first !== require('./modules/c.cjs'))

require.extensions['.txt'] = (loaded, file) => (loaded.exports = path.basename(file))
say('of another kind', require('./modules/note.txt'))

const js = Module._extensions['.js']
Module._extensions['.js'] = (loaded, file) => {
  const { _compile: compile } = loaded
  loaded._compile = (code) => compile.call(loaded, code.replace('CommonJS', 'compiled'), file)
  js(loaded, file)
}
delete require.cache[require.resolve('./modules/c.cjs')]
say('compiled by the program', require('./modules/c.cjs').named)

for (const key of ['one', 'other']) {
  // As graceful-fs and signal-exit do.
  say(`${key} global before`, Symbol.for(key) in globalThis)
  Object.defineProperty(globalThis, Symbol.for(key), key === 'one' ? { value: key } : { get: () => key })
}
say('patched before', [fs.patched, fs.promises.patched])
fs.patched = fs.promises.patched = true
say('one module', [fs.promises === require('node:fs/promises'), path.posix === path])

// Nodes that are no timers are ignored.
for (const nothing of [false, null, undefined, {}, 'x']) clearTimeout(nothing)
const attempts = [() => require('./modules/waits.mjs'), () => module.require('')]
for (const attempt of attempts) {
  try {
    attempt()
  } catch (error) {
    say('refused', shown(error).slice(0, 2))
  }
}

say(
  'from a folder',
  require('node:module').createRequire(`${__dirname}/`)('./modules-calls.cjs') === module.exports,
)

const missing = ['not-installed', '@not/installed', './modules/none.mjs', './modules/missing.mjs']
void (async () => {
  for (const id of [...missing, './modules/missing-of-commonjs.mjs', 'node:none'])
    await import(id).catch((error) => say(id, shown(error)))
  say('imported', { ...(await import('./modules/waits.mjs')) })
})()
