// Writes a file in each way. After a restart, it lists those that have lost their content.
const fs = require('node:fs')
const { O_CREAT, O_DSYNC, O_SYNC, O_WRONLY } = fs.constants
const data = Buffer.from('x')
const ways = {
  plain: (file) => fs.writeFileSync(file, data),
  as: (file) => fs.writeSync(fs.openSync(file, 'as'), data),
  O_DSYNC: (file) => fs.writev(fs.openSync(file, O_CREAT | O_WRONLY | O_DSYNC), [data], () => {}),
  O_SYNC: (file) => fs.promises.writeFile(file, data, { flag: O_CREAT | O_WRONLY | O_SYNC }),
  handle: async (file) => (await fs.promises.open(file, 'as+')).write(data),
  stream: (file) => fs.createWriteStream(file, { flags: 'as' }).write(data),
  flush: (file) => fs.appendFile(file, data, { flush: true }, () => {}),
  'flush of a stream': (file) => fs.createWriteStream(file, { flush: true }).end(data),
}
process.chdir('/data')
if (fs.existsSync('plain'))
  console.log(JSON.stringify(Object.keys(ways).filter((name) => fs.statSync(name).size === 0)))
else for (const [name, write] of Object.entries(ways)) void write(name)
setInterval(() => {}, 1000)
