import { code, oneOf, some, type Source } from './source.js'

// One operation runs at a time, and each begins in the callback of the last. The thread pool then has no race with immediates.

const file = oneOf('`${dir}/a`', '`${dir}/b`', '`${dir}/none/c`')
const text = oneOf(`'text'`, `''`, `'x'.repeat(40)`)

/** Calls that exist with a callback and with a promise. */
const call = oneOf(
  code`stat(${file}`,
  code`readFile(${file}`,
  code`writeFile(${file}, ${text}`,
  code`appendFile(${file}, ${text}`,
  code`rename(${file}, ${file}`,
  code`copyFile(${file}, ${file}`,
  code`unlink(${file}`,
  code`rm(${file}, { force: true }`,
  code`truncate(${file}, 2`,
  code`realpath(${file}`,
  code`access(${file}`,
  code`readFile(${file}, { signal: AbortSignal.abort() }`,
  code`writeFile(${file}, ${text}, { signal: AbortSignal.abort() }`,
  code`cp(${file}, \`\${dir}/c\``,
  code`readlink(${file}`,
  'readdir(dir',
  'mkdtemp(`${dir}/t`',
  'mkdir(`${dir}/d/e`, { recursive: true }',
)

const inThreadPool = oneOf(
  `dns.lookup('localhost'`,
  `dns.lookup('127.0.0.1'`,
  `crypto.pbkdf2('a', 'b', 1, 8, 'sha1'`,
  `crypto.scrypt('a', 'b', 8, { N: 2 }`,
  `crypto.hkdf('sha1', 'a', 'b', 'c', 8`,
  `crypto.generateKey('hmac', { length: 64 }`,
  'crypto.randomBytes(4',
  'crypto.randomFill(Buffer.alloc(4)',
  `zlib.gzip('text'`,
  `zlib.gunzip('text'`,
)

const promised = oneOf(
  `dns.promises.lookup('localhost')`,
  `dns.promises.lookup('127.0.0.1')`,
  `crypto.subtle.digest('SHA-1', Buffer.alloc(1))`,
)

const onDescriptor = oneOf(
  'read(fd, Buffer.alloc(4), 0, 4, 0',
  'read(fd, Buffer.alloc(4), 0, 0, 0',
  `write(fd, 'x'`,
  'writev(fd, []',
  'fstat(fd',
  'ftruncate(fd, 1',
)

const onHandle = oneOf(
  `write('text')`,
  'read(Buffer.alloc(4), 0, 4, 0)',
  'stat()',
  'truncate(1)',
  'readFile()',
  `appendFile('text')`,
)
const OUTCOME = `.then(me.callback('resolved #'), me.callback('rejected #'))`

const readStream = code`me.watch(fs.createReadStream(${file}, { highWaterMark: ${oneOf('64', '16')} }), 'reader #', 'open ready end error close')`
const writeStream = code`me.watch(fs.createWriteStream(${file}, { highWaterMark: ${oneOf('64', '2')} }), 'writer #', 'open ready drain finish error close')`
const closed = (stream: Source, use: Source): Source =>
  code`await new Promise((resolve) => { const s = ${stream}.on('close', resolve); ${use} })`

const withCallback = (start: Source): Source =>
  code`await new Promise((resolve) => { ${start}, (error) => resolve(me.callback('called #')(error))); me.event('returned #') })`
const withPromise = (promise: Source): Source =>
  code`{ const done = ${promise}${OUTCOME}; me.event('returned #'); await done }`

const operation = oneOf(
  withCallback(code`fs.${call}`),
  withPromise(code`fs.promises.${call})`),
  withCallback(inThreadPool),
  withPromise(promised),
  code`{ const fd = fs.openSync(\`\${dir}/a\`, 'a+'); ${withCallback(code`fs.${onDescriptor}`)}; ${withCallback(code`fs.close(fd`)} }`,
  closed(
    code`me.watch(zlib.createGzip(), 'gzip #', 'finish end close')`,
    code`s.resume(); ${some(code`s.write(${text}, me.callback('written #'))`, 2)}; s.end()`,
  ),
  code`{ const handle = me.watch(await fs.promises.open(\`\${dir}/a\`, 'a+'), 'handle #', 'close'); ${some(code`await handle.${onHandle}${OUTCOME}`, 3)}; await handle.close()${OUTCOME} }`,
  closed(
    readStream,
    oneOf(
      `s.on('data', (data) => me.event(\`data \${data}\`))`,
      `s.on('data', () => s.destroy())`,
      's.destroy()',
      `void (async () => { for await (const data of s) me.event(\`data \${data}\`) })()${OUTCOME}`,
    ),
  ),
  closed(
    writeStream,
    code`${some(code`s.write(${text}, me.callback('written #'))`, 3)}; ${oneOf(`s.end(me.callback('ended #'))`, 's.destroy()')}`,
  ),
)

/** Files by callback, promise, handle and stream, and other work of the thread pool. */
export const files = code`const me = strand('files #')
if (!has('client')) return
const dir = folder()
fs.writeFileSync(\`\${dir}/a\`, 'x'.repeat(20))
await from('io', () => {})
${some(operation, 4, '\n')}`
