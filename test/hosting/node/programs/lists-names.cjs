// Prints the names of the objects that its arguments evaluate to, as JSON. It leaves out objects that this version of Node lacks.
const { runInThisContext } = require('node:vm')

const OF_FUNCTIONS = ['arguments', 'caller', 'constructor', 'length', 'name', 'prototype']
const names = {}
for (const path of process.argv.slice(2)) {
  const holder = runInThisContext(`try { ${path} } catch { undefined }`)
  if (holder) names[path] = Object.getOwnPropertyNames(holder).filter((name) => !OF_FUNCTIONS.includes(name))
}
console.log(JSON.stringify(names))
