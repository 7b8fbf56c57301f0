const node = require('./maelstrom-node.cjs')

node.on('generate', async () => ({ id: (await node.ask('lin-tso', { type: 'ts' })).ts }))
