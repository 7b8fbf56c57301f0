// Keeps everything in the memory of its own node. The argument selects a way to refuse work.
const node = require('./maelstrom-node.cjs')

const [way] = process.argv.slice(2)
const registers = new Map()

node.on('txn', ({ txn }) => {
  if (way === 'aborts') throw Object.assign(new Error('conflict'), { code: 30 })
  const apply = ([f, key, value]) => {
    if (f === 'w') registers.set(key, value)
    return [f, key, registers.get(key) ?? null]
  }
  return { txn: txn.map(apply) }
})
node.on('add', () => {
  if (way === 'exits') {
    console.error('no handler for add')
    process.exit(1)
  }
  throw Object.assign(new Error('not yet'), { code: 10 })
})
node.on('read', () => ({ value: 0, messages: null }))
