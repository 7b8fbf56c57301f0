// Functions of fs that came after Node 20. A version that lacks one prints nothing for it.
const { once } = require('node:events')
const fs = require('node:fs')
const os = require('node:os')
const path = require('node:path')
const { text } = require('node:stream/consumers')
const { promisify } = require('node:util')
const { cases, each, outcome } = require('./lib/cases.cjs')

const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'newer[1]-'))
for (const file of [
  'a.js',
  'b.txt',
  '.env',
  'src/c.js',
  'src/d.ts',
  'src/lib/e.js',
  'src/.old/f.js',
  'test/g.js',
]) {
  fs.mkdirSync(path.dirname(path.join(cwd, file)), { recursive: true })
  fs.writeFileSync(path.join(cwd, file), file)
}
fs.symlinkSync('src', path.join(cwd, 'link'))
process.chdir(cwd)

const found = (...given) =>
  fs
    .globSync(...given)
    .sort()
    .join(' ')
const ifThere = (part, act) => () => part && act()

cases({
  patterns: ifThere(fs.glob, () => {
    const all = `* *.js ./*.js .* ** src/**/* **/*.js src/** src/**/ src/*/ */ **/ */*.js src/**/*.{js,ts} {a.js,src/{c,lib/e}.js} ?.[jt]* +(a|b).*
      a.js src src/ nothing nothing/* a.js/* src/../*.txt src/.old/* **/lib/** link link/c.js`
    for (const pattern of all.split(/\s+/)) console.log(pattern, '=>', found(pattern))
    console.log(found(['*.js', '**/a.js', '*.txt']), '|', found(''), '|', found([]))
    console.log(found('../*.js', { cwd: 'src' }), found('*', { cwd: 'nothing' }))
    console.log(found(`${path.dirname(cwd)}/newer*/*.js`).replace(cwd, ''))
  }),
  'the three forms': ifThere(fs.glob, async () => {
    const names = []
    for await (const name of fs.promises.glob('*.{js,txt}')) names.push(name)
    console.log(
      names.sort(),
      await promisify(fs.glob)('*.js'),
      await promisify(fs.glob)('*.js', { cwd: 'src' }),
    )
  }),
  options: ifThere(fs.glob, () => {
    const entries = fs.globSync('src/*', { withFileTypes: true })
    console.log(
      entries.map((one) => `${path.basename(one.parentPath)} ${one.name} ${one.isDirectory()}`).sort(),
    )
    console.log(found('**/*.js', { exclude: (name) => name === 'lib' }))
    console.log(found('**/*.js', { exclude: (name) => name.includes('src/lib') }))
    console.log(fs.globSync('**/*.js', { withFileTypes: true, exclude: ({ name }) => name === 'src' }).length)
    process.chdir('/')
    const plain = fs.mkdtempSync(path.join(os.tmpdir(), 'plain-'))
    fs.cpSync(path.join(cwd, 'src'), plain, { recursive: true })
    for (const exclude of [['lib'], ['lib/**'], ['**/*.ts']])
      console.log(found('**/*', { cwd: plain, exclude }))
    process.chdir(cwd)
  }),
  'wrong arguments of glob': ifThere(fs.glob, () =>
    each({
      number: () => fs.globSync(1),
      list: () => fs.globSync(['a', 1]),
      options: () => fs.globSync('*', 1),
      exclude: () => fs.globSync('*', { exclude: 1 }),
      promise: () => fs.promises.glob(1).next(),
    }),
  ),
  'disposable folders': ifThere(fs.mkdtempDisposableSync, async () => {
    const [one, other] = [fs.mkdtempDisposableSync('one-'), await fs.promises.mkdtempDisposable('other-')]
    fs.writeFileSync(path.join(one.path, 'a'), '')
    const exist = () => [one, other].map((folder) => fs.existsSync(path.join(cwd, folder.path)))
    console.log(Reflect.ownKeys(one), Reflect.ownKeys(other), one.path.length, exist())
    process.chdir('src')
    console.log(one[Symbol.dispose](), await other[Symbol.asyncDispose](), exist())
    console.log(one.remove(), outcome(() => fs.mkdtempDisposableSync('no/where')).slice(0, 12))
    process.chdir(cwd)
  }),
  'a disposed Dir': ifThere(fs.Dir.prototype[Symbol.dispose], async () => {
    const [one, other] = [fs.opendirSync('.'), await fs.promises.opendir('.')]
    for (let i = 0; i < 2; i++) console.log(one[Symbol.dispose](), await other[Symbol.asyncDispose]())
    await each({ one: () => one.readSync(), other: () => other.readSync() })
  }),
  async 'a web stream of a file'() {
    const handle = await fs.promises.open('src/lib/e.js')
    console.log(await text(handle.readableWebStream({ type: 'bytes' })))
    console.log(outcome(() => handle.readableWebStream()))
    await handle[Symbol.asyncDispose]()
    console.log(outcome(() => handle.readableWebStream()))
  },
  Utf8Stream: ifThere(fs.Utf8Stream, async () => {
    const stream = new fs.Utf8Stream({ dest: 'out.log', minLength: 100 })
    stream.write('first')
    await once(stream, 'ready')
    stream.end()
    await once(stream, 'close')
    console.log(fs.readFileSync('out.log', 'utf8'))
  }),
})
