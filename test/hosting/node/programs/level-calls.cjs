// Prints the results of calls that the abstract suites do not cover.
const fs = require('node:fs')
const { ClassicLevel } = require('classic-level')
const leveldown = require('leveldown')
const folder = fs.mkdtempSync(`${require('node:os').tmpdir()}/seedbed-level-`)
process.chdir(folder)
const shown = (_, value) =>
  value instanceof Error ? [value.code, value.message.replace(`${folder}/`, ''), value.cause] : value
const say = (...values) => console.log(JSON.stringify(values, shown))
const call = (object, name, ...given) =>
  new Promise((resolve) => object[name](...given, (...results) => resolve(say(name, results))))

async function main() {
  const db = new ClassicLevel('a', { multithreading: true })
  await db.batch(['', '\n', 'é', '\uffff', '😀'].map((key) => ({ type: 'put', key, value: `]\n${key}` })))
  await new ClassicLevel('a').open().then(say, say)
  await ClassicLevel.destroy('a').then(say, say)
  const other = new ClassicLevel('a', { multithreading: true })
  await other.open()
  say(await other.get('é'), await other.approximateSize('a', 'z'))
  await other.close()
  await db.compactRange('a', 'z')
  await db.del('é')
  await db.close()
  await db.open()
  say(await db.iterator().all())
  await db.close()

  const down = leveldown('a')
  await call(down, 'open', { errorIfExists: true })
  await call(leveldown('b'), 'open', { createIfMissing: false })
  await call(leveldown('c/d'), 'open')
  await call(down, 'open')
  await call(down, 'put', 'k', 1)
  await call(down, 'get', 'missing')
  const iterator = down.iterator({ gt: '', values: false })
  await Promise.all([call(iterator, 'next'), call(down, 'close')])
  await call(iterator, 'next')
  await call(leveldown, 'destroy', 'a')
  say(fs.existsSync('a'))
  fs.rmSync(folder, { recursive: true })
}
void main()
