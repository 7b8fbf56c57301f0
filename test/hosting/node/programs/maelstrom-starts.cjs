// Depends on the start of its node in the way that it is told.
const node = require('./maelstrom-node.cjs')

const [way] = process.argv.slice(2)
const startedAt = { date: Date.now(), hrtime: process.hrtime.bigint() }[way]
let made = 0
// The mistake: the counter begins again.
node.on('generate', () => ({ id: `${startedAt}-${node.mistaken ? ++made % 3 : ++made}` }))

if (way === 'tries a process') {
  try {
    require('node:child_process').execSync('hostname')
  } catch {
    console.error('no hostname')
  }
}

const log = (what) => console.error(`${what} at ${performance.timeOrigin + performance.now()}`)
node.on('init', async () => {
  if (node.id === 'n1' && way === 'slow') await new Promise((resolve) => setTimeout(resolve, 6000))
  if (node.id === 'n1' && way === 'silent') await new Promise(() => {})
  if (node.id === 'n1' && way === 'asks') await node.ask('n0', { type: 'hello' })
  log('init')
})
node.on('topology', () => log('topology'))
node.on('broadcast', () => log('request'))
node.on('read', () => (log('request'), { messages: [] }))
