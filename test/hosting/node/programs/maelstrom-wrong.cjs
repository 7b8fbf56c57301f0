// Breaks the protocol in the way that it is told.
const node = require('./maelstrom-node.cjs')

const ways = {
  'a log': () => console.log('hello'),
  'no form': () => console.log('{"dest":"c1"}'),
  'another name': () => console.log('{"src":"n9","dest":"c1","body":{}}'),
  'nobody there': () => node.send('lin-kv', { type: 'read', key: 1 }),
  'another answer': () => ({ type: 'pong' }),
  'half an answer': () => ({}),
}
const [way] = process.argv.slice(2)
if (way === 'no start') {
  node.on('init', () => {
    throw new Error('no license')
  })
}
if (way === 'silence') node.on('init', () => new Promise(() => {}))
if (way === 'no additions') {
  node.on('read', () => ({ value: 0 }))
  node.on('add', () => {
    throw new Error('no disk')
  })
}
node.on('echo', () => ways[way]())
