// Calls functions of `fs` in many ways, and says what came of each. Run by Node itself and in a simulation, it says the same.
import fs, { createReadStream, createWriteStream, readFileSync } from 'node:fs'
import { appendFile, open, readdir, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'

const folder = `${tmpdir()}/${process.argv[2]}`
const say = (name, value) => console.log(`${name}: ${JSON.stringify(value)}`)
const failure = async (name, act) => {
  try {
    say(name, await act())
  } catch (error) {
    say(name, [error.code, error.syscall, error.errno, error.message.replaceAll(folder, '.')])
  }
}

fs.mkdirSync(`${folder}/a/b`, { recursive: true })
fs.writeFileSync(`${folder}/a/one`, 'one')
fs.appendFileSync(`${folder}/a/one`, ' and more')
say('read', readFileSync(`${folder}/a/one`, 'utf8'))
say('stat', [fs.statSync(`${folder}/a/one`).size, fs.statSync(`${folder}/a`).isDirectory()])
say('names', fs.readdirSync(`${folder}/a`))
say(
  'types',
  fs.readdirSync(`${folder}/a`, { withFileTypes: true }).map((entry) => [entry.name, entry.isFile()]),
)
await failure('missing', () => readFileSync(`${folder}/none`))
await failure('missing, promised', () => readFile(`${folder}/none`))
await failure('taken', () => fs.mkdirSync(`${folder}/a`))
await failure('not empty', () => fs.rmdirSync(`${folder}/a`))
await failure('exclusive', () => fs.openSync(`${folder}/a/one`, 'wx'))

const fd = fs.openSync(`${folder}/two`, 'w+')
say('written', fs.writeSync(fd, 'hello world'))
fs.writeSync(fd, Buffer.from('J'), 0, 1, 0)
const bytes = Buffer.alloc(5)
say('bytes', [fs.readSync(fd, bytes, 0, 5, 0), bytes.toString()])
fs.ftruncateSync(fd, 7)
fs.fsyncSync(fd)
fs.closeSync(fd)
say('truncated', readFileSync(`${folder}/two`, 'latin1'))
await failure('closed', () => fs.writeSync(fd, 'x'))

fs.renameSync(`${folder}/two`, `${folder}/three`)
fs.copyFileSync(`${folder}/three`, `${folder}/four`)
fs.unlinkSync(`${folder}/three`)
say('exists', [
  fs.existsSync(`${folder}/two`),
  fs.existsSync(`${folder}/three`),
  fs.existsSync(`${folder}/four`),
])

await writeFile(`${folder}/five`, 'a\nb\n')
await appendFile(`${folder}/five`, 'c\n')
fs.closeSync(fs.openSync(`${folder}/five`))
const ofFolder = await open(folder)
await ofFolder.sync()
await ofFolder.close()
await failure('to be read only', () => fs.writeSync(fs.openSync(`${folder}/five`), 'more'))
const handle = await open(`${folder}/five`, 'r+')
say('handle reads', (await handle.read(Buffer.alloc(3), 0, 3, 0)).bytesRead)
await handle.write('Z', 0)
await handle.sync()
const found = []
for await (const line of handle.readLines({ start: 0 })) found.push(line)
say('lines', found)

await pipeline(createReadStream(`${folder}/five`), createWriteStream(`${folder}/six`))
say('piped', readFileSync(`${folder}/six`, 'utf8'))
const { bytesRead } = await promisify(fs.read)(fs.openSync(`${folder}/six`, 'r'), Buffer.alloc(99), 0, 99, 0)
say('promisified', bytesRead)
say('all', (await readdir(folder)).sort())

const file = `${folder}/seven`
const text = () => readFileSync(file, 'utf8')
await writeFile(file, Readable.from(['some ', 'bytes']))
await appendFile(file, new Uint16Array([0x4141]))
say('of a stream', text())
fs.writeFileSync(file, 'S', { flag: 'r+', mode: 0o600 })
say('flags and modes', [text(), fs.statSync(file).mode])
await failure('no content', () => fs.writeFileSync(file, {}))
await failure('no callback', () => fs.readFile(file))
await failure('no path', () => fs.statSync())
fs.utimesSync(file, 1, new Date(5000))
say('times', [fs.statSync(file).mtime, fs.statSync(file, { bigint: true }).atimeNs.toString()])

fs.mkdirSync(`${folder}/full/inner`, { recursive: true })
await failure('renamed to a full folder', () => fs.renameSync(`${folder}/a`, `${folder}/full`))
await failure('renamed to a file', () => fs.renameSync(`${folder}/a`, file))
await failure('renamed to itself', () => fs.renameSync(`${folder}/a`, `${folder}/a/b`))
await failure('removed', () => fs.unlinkSync(`${folder}/none`))
await failure('looked for', () => fs.promises.access(`${folder}/none`))
await failure('looked for in a file', () => fs.statSync(`${file}/none`))
await failure('copied over', () => fs.copyFileSync(file, `${folder}/a/one`, fs.constants.COPYFILE_EXCL))
fs.cpSync(`${folder}/a`, `${folder}/copy`, { recursive: true })
say('copied', fs.readdirSync(`${folder}/copy`, { recursive: true }))
fs.symlinkSync('seven', `${folder}/link`)
say('link', [fs.readlinkSync(`${folder}/link`), fs.lstatSync(`${folder}/link`).isSymbolicLink()])
say('one file', fs.statSync(`${folder}/link`).ino === fs.statSync(file).ino)
fs.truncateSync(file, 2)
say('cut', text())
const entries = []
for await (const { name } of await fs.promises.opendir(folder)) entries.push(name)
say('opened', entries.sort())
fs.writeSync(1, 'by its number\n')

fs.rmSync(folder, { recursive: true })
say('gone', fs.existsSync(folder))
