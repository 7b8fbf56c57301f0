const { readFileSync } = require('node:fs')
const path = require('node:path')

const { cwd } = { ...process }
exports.seen = {
  folder: path.basename(cwd()),
  settings: readFileSync('settings.env', 'utf8').split('\n')[0],
  price: `${process.env.PRICE} ${process.env.CURRENCY}`,
  first: globalThis.first,
  isMain: require.main === module,
}
process.chdir('..')
exports.seen.above = path.basename(path.resolve())
setInterval(() => {}, 1000)
