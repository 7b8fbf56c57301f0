const { cases, each, outcome, wait } = require('./lib/cases.cjs')
const { once } = require('node:events')
const fs = require('node:fs')
const os = require('node:os')

process.chdir(os.tmpdir())

/** Makes each change, and prints the events that it causes. */
async function events(file, changes, options = {}) {
  const seen = []
  const watcher = fs.watch(file, options, (kind, name) => seen.push(`${kind} ${name}`))
  for (const [title, change] of Object.entries(changes)) {
    change()
    await wait(20)
    console.log(`${title}:`, seen.splice(0).join(', '))
  }
  watcher.close()
  await once(watcher, 'close')
}

void cases({
  'a folder': () => {
    fs.mkdirSync('a')
    return events('a', {
      create: () => fs.writeFileSync('a/x', '1'),
      overwrite: () => fs.writeFileSync('a/x', '2'),
      append: () => fs.appendFileSync('a/x', '3'),
      read: () => fs.readFileSync('a/x'),
      truncate: () => fs.truncateSync('a/x', 1),
      chmod: () => fs.chmodSync('a/x', 0o600),
      utimes: () => fs.utimesSync('a/x', 1, 1),
      rename: () => fs.renameSync('a/x', 'a/y'),
      link: () => fs.linkSync('a/y', 'a/z'),
      symlink: () => fs.symlinkSync('y', 'a/s'),
      mkdir: () => fs.mkdirSync('a/b'),
      deeper: () => fs.writeFileSync('a/b/x', '1'),
      outside: () => fs.writeFileSync('x', '1'),
      'move out': () => fs.renameSync('a/z', 'z'),
      unlink: () => fs.unlinkSync('a/y'),
    })
  },
  'a file': () => {
    fs.writeFileSync('f', '')
    return events('f', {
      write: () => fs.writeFileSync('f', '1'),
      rename: () => fs.renameSync('f', 'g'),
      'write after it': () => fs.writeFileSync('g', '2'),
      replace: () => fs.renameSync('x', 'g'),
      'write to the new file': () => fs.writeFileSync('g', '3'),
    })
  },
  'a removed folder': () => {
    fs.mkdirSync('r')
    return events('r', { rmdir: () => fs.rmdirSync('r') })
  },
  // The kinds and the number of these events depend on the version of Node.
  recursive: async () => {
    fs.mkdirSync('deep/er', { recursive: true })
    const names = new Set()
    const watcher = fs.watch('deep', { recursive: true }, (_kind, name) => names.add(name))
    await wait(50)
    fs.writeFileSync('deep/er/x', '1')
    await wait(50)
    console.log(names.has('er/x'))
    watcher.close()
  },
  'names as bytes': async () => {
    const watcher = fs.watch('a', 'buffer')
    fs.mkdirSync('a/c')
    console.log(await once(watcher, 'change'))
    watcher.close()
  },
  'a signal': async () => {
    const controller = new AbortController()
    const watcher = fs.watch('a', { signal: controller.signal }, console.log)
    fs.mkdirSync('a/d')
    controller.abort()
    await once(watcher, 'close')
  },
  promises: async () => {
    const controller = new AbortController()
    const all = fs.promises.watch('a/c', { signal: controller.signal })
    setTimeout(() => fs.mkdirSync('a/c/e'), 10)
    console.log({ ...(await all.next()).value })
    setTimeout(() => controller.abort(), 10)
    console.log(await outcome(() => all.next()))
  },
  watchFile: async () => {
    const watcher = fs.watchFile('p', { interval: 5 }, (now, before) => console.log(now.size, before.size))
    await once(watcher, 'change')
    for (const text of ['1', '123']) {
      fs.writeFileSync('next', text)
      fs.renameSync('next', 'p')
      await once(watcher, 'change')
    }
    fs.unlinkSync('p')
    await once(watcher, 'change')
    fs.unwatchFile('p')
    await once(watcher, 'stop')
  },
  errors: () =>
    each({
      missing: () => fs.watch('missing'),
      'no path': () => fs.watch(5),
      'no listener': () => fs.watchFile('a'),
    }),
}).then(() => {
  console.log('# a watcher keeps the program running')
  fs.watch('a', { persistent: false })
  const watcher = fs.watch('a')
  setTimeout(() => console.log('still running', watcher.unref() === watcher), 30).unref()
  process.on('exit', () => console.log('exit'))
})
