import fs, { constants, open, readFile, writeFile } from 'node:fs/promises'
import { createReadStream, createWriteStream, ReadStream } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import lib from './lib/cases.cjs'

const { cases, described, each, outcome, wait } = lib
const folder = await fs.mkdtemp(path.join(os.tmpdir(), 'fs-'))
const at = (...names) => path.join(folder, ...names)
const print = async (calls) => {
  for (const [title, act] of Object.entries(calls)) {
    const result = await outcome(act)
    console.log(`${title}:`, typeof result === 'string' ? result.replaceAll(folder, '/folder') : result)
  }
}

/** Prints the events of a stream of a file in their order. */
function watched(name, stream, print = console.log) {
  const emit = stream.emit.bind(stream)
  stream.emit = (event, ...given) => {
    if (['open', 'ready', 'data', 'end', 'finish', 'close', 'error'].includes(event))
      print(
        name,
        event,
        ...given.map((one) =>
          one instanceof Error
            ? described(one).replaceAll(folder, '/folder')
            : typeof one === 'number'
              ? 'number'
              : String(one),
        ),
      )
    return emit(event, ...given)
  }
  return stream
}

await cases({
  errors: () =>
    print({
      readFile: () => readFile(at('none')),
      open: () => open(at('none')),
      access: () => fs.access(at('none'), constants.R_OK),
      rmdir: () => fs.rmdir(at('none')),
      'aborted read': async () => (
        await writeFile(at('a'), 'x'),
        readFile(at('a'), { signal: AbortSignal.abort() })
      ),
      'aborted write': () => writeFile(at('a'), 'x', { signal: AbortSignal.abort() }),
    }),
  'what can be written': () =>
    print({
      text: async () => (await writeFile(at('a'), 'é'), readFile(at('a'))),
      bytes: async () => (await writeFile(at('a'), new Uint8Array([65, 66])), readFile(at('a'), 'latin1')),
      stream: async () => (
        await writeFile(at('a'), Readable.from(['one ', 'two'])),
        readFile(at('a'), 'utf8')
      ),
      iterable: async () => (await writeFile(at('a'), ['x', 'y']), readFile(at('a'), 'utf8')),
      generator: async () => {
        await writeFile(
          at('a'),
          (async function* () {
            yield 'g'
            yield Buffer.from('h')
          })(),
        )
        return readFile(at('a'), { encoding: 'utf8' })
      },
      'an object': () => writeFile(at('a'), {}),
      appended: async () => (
        await writeFile(at('b'), '1'),
        await fs.appendFile(at('b'), '2'),
        readFile(at('b'), 'utf8')
      ),
      'flag a+': async () => (await writeFile(at('b'), '3', { flag: 'a' }), readFile(at('b'), 'utf8')),
    }),
  async 'a file handle'() {
    const file = await open(at('h'), 'w+')
    await print({
      kind: () => [file.constructor.name, typeof file.fd],
      write: async () => ({ ...(await file.write('hello')) }),
      'write bytes': async () => ({ ...(await file.write(Buffer.from('HE'), 0, 2, 0)) }),
      read: async () => {
        const { bytesRead, buffer } = await file.read(Buffer.alloc(5), 0, 5, 0)
        return [bytesRead, String(buffer)]
      },
      'read, nothing given': async () => (await file.read()).buffer.length,
      readFile: async () => [await file.readFile('utf8'), (await file.stat()).size],
      truncate: async () => (await file.truncate(2), (await file.stat()).size),
      writeFile: async () => (await file.writeFile('more'), readFile(at('h'), 'utf8')),
      appendFile: async () => (await file.appendFile('!'), readFile(at('h'), 'utf8')),
      writev: async () => (await file.writev([Buffer.from('a'), Buffer.from('b')])).bytesWritten,
      sync: async () => [await file.sync(), await file.datasync()],
      lines: async () => {
        await writeFile(at('lines'), 'a\nb\r\nc')
        const lines = []
        for await (const line of (await open(at('lines'))).readLines()) lines.push(line)
        return lines
      },
      close: async () => (file.on('close', () => console.log('closed')), file.close()),
      'fd when closed': () => file.fd,
      'read when closed': () => file.read(),
      'close again': () => file.close(),
    })
  },
  async 'streams of files'() {
    await writeFile(at('s'), 'abcdefghij')
    // Which of two files is ready first is open.
    const seen = { read: [], write: [] }
    const note = (name, ...what) => seen[name].push(what.join(' '))
    const out = watched('write', createWriteStream(at('t')), note)
    await pipeline(watched('read', createReadStream(at('s'), { highWaterMark: 4, end: 7 }), note), out)
    await wait(20)
    console.log(seen.read.join(', '))
    console.log(seen.write.join(', '))
    console.log(await readFile(at('t'), 'utf8'), out.bytesWritten, out.path === at('t'), typeof out.pending)
  },
  async 'streams that fail'() {
    process.on('uncaughtException', (error) => console.log('uncaught', error.code))
    watched('missing', createReadStream(at('none')))
    await wait(20)
    watched('folder', createReadStream(folder)).resume()
    await wait(20)
    watched('no folder', createWriteStream(at('none', 'a'))).write('x', (error) =>
      console.log('written', described(error).replaceAll(folder, '/folder')),
    )
    await wait(20)
    process.removeAllListeners('uncaughtException')
  },
  async 'a stream that goes on in a file'() {
    await writeFile(at('u'), '0123456789')
    const stream = createWriteStream(at('u'), { flags: 'r+', start: 3 })
    stream.end('abc')
    await new Promise((resolve) => stream.on('close', resolve))
    console.log(await readFile(at('u'), 'utf8'), createReadStream(at('u')).destroy() instanceof ReadStream)
    console.log(await outcome(() => createReadStream(at('u'), { start: 5, end: 1 })))
  },
  async 'a handle that is disposed'() {
    const file = await open(at('u'))
    await file[Symbol.asyncDispose]()
    console.log(file.fd)
  },
  'messages of some errors': () =>
    print({
      'wrong path': () => readFile(5),
      'numbers in an iterable': () => writeFile(at('a'), [1]),
    }),
})
