// Replaces its state, and ends while that is under way. Says how long the state is that it finds.
const fs = require('node:fs')
const state = '/data/state'
if (fs.existsSync(state)) console.log(fs.readFileSync(state).length)
else fs.writeFileSync(state, 'x'.repeat(1000))
void fs.promises.writeFile(state, 'y'.repeat(1000))
const turns = Math.floor(Math.random() * 4)
const turn = (n) => (n === 0 ? process.exit(0) : setImmediate(turn, n - 1))
turn(turns)
