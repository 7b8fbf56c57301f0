const fs = require('node:fs')
const path = require('node:path')
const { promisify } = require('node:util')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

const folder = fs.mkdtempSync(path.join(require('node:os').tmpdir(), 'fs-'))
const at = (...names) => path.join(folder, ...names)
/** Prints what calls give, without the name of the folder, which is random. */
const print = async (calls) => {
  for (const [title, act] of Object.entries(calls)) {
    const result = await outcome(act)
    console.log(`${title}:`, typeof result === 'string' ? result.replaceAll(folder, '/folder') : result)
  }
}

cases({
  'what is not there': () =>
    print({
      readFileSync: () => fs.readFileSync(at('none')),
      openSync: () => fs.openSync(at('none'), 'r'),
      statSync: () => fs.statSync(at('none')),
      'statSync, quiet': () => fs.statSync(at('none'), { throwIfNoEntry: false }),
      lstatSync: () => fs.lstatSync(at('none')),
      readdirSync: () => fs.readdirSync(at('none')),
      unlinkSync: () => fs.unlinkSync(at('none')),
      rmSync: () => fs.rmSync(at('none')),
      'rmSync, forced': () => fs.rmSync(at('none'), { force: true }),
      rmdirSync: () => fs.rmdirSync(at('none')),
      renameSync: () => fs.renameSync(at('none'), at('other')),
      copyFileSync: () => fs.copyFileSync(at('none'), at('other')),
      accessSync: () => fs.accessSync(at('none')),
      existsSync: () => fs.existsSync(at('none')),
      readlinkSync: () => fs.readlinkSync(at('none')),
      realpathSync: () => fs.realpathSync(at('none')),
      truncateSync: () => fs.truncateSync(at('none')),
      chmodSync: () => fs.chmodSync(at('none'), 0o600),
      utimesSync: () => fs.utimesSync(at('none'), 1, 1),
      'write into no folder': () => fs.writeFileSync(at('none', 'a'), ''),
      'mkdir in no folder': () => fs.mkdirSync(at('none', 'a')),
      'append in no folder': () => fs.appendFileSync(at('none', 'a'), ''),
      mkdtempSync: () => fs.mkdtempSync(at('none', 'a-')),
    }),
  'files and folders in the wrong place'() {
    fs.mkdirSync(at('full', 'inner'), { recursive: true })
    fs.writeFileSync(at('file'), 'text')
    return print({
      'read a folder': () => fs.readFileSync(at('full')),
      'write a folder': () => fs.writeFileSync(at('full'), ''),
      'list a file': () => fs.readdirSync(at('file')),
      'a file as a folder': () => fs.readFileSync(at('file', 'a')),
      'mkdir again': () => fs.mkdirSync(at('full')),
      'mkdir again, recursive': () => fs.mkdirSync(at('full'), { recursive: true }),
      'mkdir over a file': () => fs.mkdirSync(at('file'), { recursive: true }),
      'rmdir of a full folder': () => fs.rmdirSync(at('full')),
      'rmdir of a file': () => fs.rmdirSync(at('file')),
      'unlink of a folder': () => fs.unlinkSync(at('full')),
      'rename over a full folder': () => (fs.mkdirSync(at('one')), fs.renameSync(at('one'), at('full'))),
      'rename a folder over a file': () => fs.renameSync(at('one'), at('file')),
      'rename a file over a folder': () => fs.renameSync(at('file'), at('one')),
      'write exclusively': () => fs.writeFileSync(at('file'), '', { flag: 'wx' }),
      'copy exclusively': () => fs.copyFileSync(at('file'), at('file'), fs.constants.COPYFILE_EXCL),
      'link again': () => fs.linkSync(at('file'), at('file')),
      'symlink again': () => fs.symlinkSync(at('file'), at('file')),
      'readlink of a file': () => fs.readlinkSync(at('file')),
      'cp, recursive': () => fs.cpSync(at('full'), at('copy'), { recursive: true }),
      copied: () => fs.readdirSync(at('copy')),
    })
  },
  'arguments of the wrong kind': () =>
    print({
      'no path': () => fs.readFileSync(),
      'a path with a zero': () => fs.readFileSync('a\0b'),
      'an unknown flag': () => fs.openSync(at('file'), 'q'),
      'an object as data': () => fs.writeFileSync(at('x'), {}),
      'a number as data': () => fs.writeFileSync(at('x'), 5),
      'no callback': () => fs.readFile(at('file')),
      'no callback for writes': () => fs.writeFile(at('x'), 'x'),
      'a closed number': () => fs.readSync(9999, Buffer.alloc(1)),
      'fstat of a closed number': () => fs.fstatSync(9999),
      'close of a closed number': () => fs.closeSync(9999),
      'a negative number': () => fs.closeSync(-1),
      'a strange mode': () => fs.chmodSync(at('file'), 'x'),
      'a URL of a page': () => fs.readFileSync(new URL('http://h/')),
    }),
  'open files'() {
    const fd = fs.openSync(at('open'), 'w+')
    const bytes = Buffer.alloc(5)
    return print({
      write: () => [
        fs.writeSync(fd, 'hello'),
        fs.writeSync(fd, 'HE', 0),
        fs.writeSync(fd, Buffer.from('xyz'), 1, 1),
      ],
      'read at a place': () => [fs.readSync(fd, bytes, 0, 3, 1), String(bytes.subarray(0, 3))],
      'read at the end': () => fs.readSync(fd, bytes),
      'read with options': () => [fs.readSync(fd, bytes, { position: 0 }), String(bytes)],
      fstat: () => [fs.fstatSync(fd).size, fs.fstatSync(fd).isFile()],
      ftruncate: () => (fs.ftruncateSync(fd, 2), fs.readFileSync(at('open'), 'utf8')),
      'ftruncate to more': () => (fs.ftruncateSync(fd, 4), fs.readFileSync(at('open'))),
      writev: () => fs.writevSync(fd, [Buffer.from('a'), Buffer.from('b')], 0),
      readv: () => fs.readvSync(fd, [Buffer.alloc(1), Buffer.alloc(1)], 0),
      fsync: () => [fs.fsyncSync(fd), fs.fdatasyncSync(fd)],
      close: () => fs.closeSync(fd),
      'close again': () => fs.closeSync(fd),
      'write to a file that is read': () => {
        const read = fs.openSync(at('open'))
        try {
          fs.writeSync(read, 'x')
        } finally {
          fs.closeSync(read)
        }
      },
      'read a file that is written': () => {
        const written = fs.openSync(at('open'), 'a')
        try {
          fs.readSync(written, bytes)
        } finally {
          fs.closeSync(written)
        }
      },
      'appended wherever one writes': () => {
        const appended = fs.openSync(at('open'), 'a')
        fs.writeSync(appended, 'end', 0)
        fs.closeSync(appended)
        return fs.readFileSync(at('open'), 'utf8')
      },
      'an open file that is deleted': () => {
        const gone = fs.openSync(at('open'))
        fs.unlinkSync(at('open'))
        const text = fs.readFileSync(gone, 'utf8')
        fs.closeSync(gone)
        return text
      },
    })
  },
  'what a file is'() {
    fs.writeFileSync(at('a'), 'text', { mode: 0o640 })
    fs.symlinkSync('a', at('link'))
    fs.linkSync(at('a'), at('twin'))
    const stats = fs.statSync(at('a'))
    return print({
      keys: () =>
        Object.keys(stats)
          .filter((name) => !/time$/.test(name))
          .join(' '),
      kind: () => [stats.isFile(), stats.isDirectory(), stats.isSymbolicLink(), stats.constructor.name],
      mode: () => (stats.mode & 0o7777).toString(8),
      'mode of a folder': () => (fs.statSync(folder).mode & 0o7777).toString(8),
      'mode by default': () => (
        fs.writeFileSync(at('b'), ''),
        (fs.statSync(at('b')).mode & 0o7777).toString(8)
      ),
      sizes: () => [stats.size, stats.nlink, typeof stats.ino, stats.blksize],
      times: () => [
        stats.mtime instanceof Date,
        stats.mtimeMs === +stats.mtime || Number.isFinite(stats.mtimeMs),
      ],
      bigint: () => [
        typeof fs.statSync(at('a'), { bigint: true }).size,
        typeof fs.statSync(at('a'), { bigint: true }).mtimeNs,
      ],
      utimes: () => (
        fs.utimesSync(at('a'), 1, 2.5),
        [+fs.statSync(at('a')).atime, fs.statSync(at('a')).mtimeMs]
      ),
      lstat: () => fs.lstatSync(at('link')).isSymbolicLink(),
      readlink: () => fs.readlinkSync(at('link')),
      realpath: () => fs.realpathSync(at('link')) === fs.realpathSync(at('a')),
      'realpath.native': () => fs.realpathSync.native(at('link')) === fs.realpathSync(at('a')),
      'a twin': () => (fs.appendFileSync(at('twin'), '!'), fs.readFileSync(at('a'), 'utf8')),
      chmod: () => (fs.chmodSync(at('a'), 0o600), (fs.statSync(at('a')).mode & 0o777).toString(8)),
      'a broken link': () => (fs.symlinkSync('nowhere', at('broken')), fs.existsSync(at('broken'))),
      'a circle of links': () => (fs.symlinkSync('circle', at('circle')), fs.readFileSync(at('circle'))),
      statfs: () => typeof fs.statfsSync(folder).bsize,
    })
  },
  'lists of folders'() {
    fs.mkdirSync(at('list', 'b', 'c'), { recursive: true })
    for (const name of ['z', 'a', 'b/x', 'b/c/y']) fs.writeFileSync(at('list', name), '')
    return print({
      names: () => fs.readdirSync(at('list')),
      'kinds of entries': () =>
        fs
          .readdirSync(at('list'), { withFileTypes: true })
          .map((entry) => [entry.name, entry.isFile(), entry.isDirectory(), entry.constructor.name]),
      'where entries are': () =>
        fs.readdirSync(at('list'), { withFileTypes: true })[0].parentPath?.replace(folder, ''),
      recursive: () => fs.readdirSync(at('list'), { recursive: true }).sort(),
      bytes: () => fs.readdirSync(at('list'), 'buffer')[0],
      opendir: async () => {
        const names = []
        for await (const entry of await fs.promises.opendir(at('list'))) names.push(entry.name)
        return names.sort()
      },
      'mkdir tells the first': () => fs.mkdirSync(at('new', 'a', 'b'), { recursive: true }),
      'rm, recursive': () => (fs.rmSync(at('list'), { recursive: true }), fs.existsSync(at('list'))),
    })
  },
  async callbacks() {
    const order = []
    const note = (name) => (error, value) =>
      order.push([name, error && described(error).replaceAll(folder, '/folder'), value])
    fs.writeFile(at('c'), 'one', (...given) => {
      note('writeFile')(...given)
      fs.readFile(at('c'), 'utf8', note('readFile'))
    })
    fs.readFile(at('none'), note('missing'))
    process.nextTick(() => order.push(['tick']))
    await wait(30)
    for (const one of order.sort()) console.log(...one)
    await print({
      exists: () => promisify(fs.exists)(at('c')),
      read: async () => {
        const fd = await promisify(fs.open)(at('c'))
        const { bytesRead, buffer } = await promisify(fs.read)(fd, Buffer.alloc(3), 0, 3, 0)
        await promisify(fs.close)(fd)
        return [bytesRead, String(buffer)]
      },
      stat: () => promisify(fs.stat)(at('none')),
    })
  },
  'functions and classes': () =>
    print({
      names: () =>
        Object.keys(fs)
          .filter((name) => !/lob|glob|^_|mkdtempDisposable/.test(name))
          .sort()
          .join(' '),
      classes: () => [fs.Stats, fs.Dirent, fs.ReadStream, fs.WriteStream].map((each) => typeof each),
      constants: () => [fs.constants.O_CREAT, fs.constants.R_OK],
      'promises is a module': () => fs.promises === require('node:fs/promises'),
      'a Stats': () => fs.statSync(folder) instanceof fs.Stats,
      'a Dirent': () => fs.readdirSync(folder, { withFileTypes: true })[0] instanceof fs.Dirent,
      'a ReadStream': () => fs.createReadStream(at('a')).on('error', () => {}) instanceof fs.ReadStream,
    }),
  'messages of some errors': () =>
    print({
      opendirSync: () => fs.opendirSync(at('none')),
      'rm of a folder': () => fs.rmSync(at('full')),
      'cp of a folder': () => fs.cpSync(at('full'), at('copy')),
      'a number as path': () => fs.readFileSync(5.5),
      'an unknown encoding': () => fs.readFileSync(at('file'), 'nothing'),
    }),
})
