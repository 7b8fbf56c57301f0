// Keeps everything in the memory of its own node. It refuses additions. The arguments `exits` and `bounces` select other mistakes.
const node = require('./maelstrom-node.cjs')

const [way] = process.argv.slice(2)
const registers = new Map()

node.on('init', () => node.ask('seq-kv', { type: 'write', key: node.id, value: 0 }).then(() => ({})))
node.on('txn', ({ txn }) => {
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
node.on('topology', () => way === 'bounces' && node.send(node.peers[0], { type: 'gossip' }))
node.on('gossip', (body, from) => node.send(from, body))
node.on('read', () => ({ value: 0, messages: null }))
