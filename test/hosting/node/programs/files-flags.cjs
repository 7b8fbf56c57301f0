// Opens each kind of file with many flags, and prints the results.
const fs = require('node:fs')
const folder = fs.mkdtempSync(`${require('node:os').tmpdir()}/seedbed-flags-`)
process.chdir(folder)
fs.symlinkSync('file', 'link')
fs.symlinkSync('missing', 'dangling')

function attempt(act) {
  try {
    return act()
  } catch ({ code }) {
    return code
  }
}

function use(name, flags) {
  fs.writeFileSync('file', 'old')
  fs.rmSync('missing', { force: true })
  const fd = fs.openSync(name, flags)
  const results = [attempt(() => fs.writeSync(fd, 'x')), attempt(() => fs.readSync(fd, Buffer.alloc(9)))]
  fs.closeSync(fd)
  return [...results, fs.readFileSync('file', 'utf8'), fs.existsSync('missing')]
}

const texts = 'r rs sr w wx xw a ax xa as sa rx asx ws w+x constructor'
  .split(' ')
  .flatMap((text) => [text, `${text}+`])
const numbers =
  'TRUNC EXCL APPEND DIRECTORY NOFOLLOW NOFOLLOW|CREAT NOFOLLOW|DIRECTORY NOFOLLOW|CREAT|EXCL DSYNC NOATIME|NOCTTY|NONBLOCK'
    .split(' ')
    .flatMap((names) => [names, `${names}|RDWR`])
    .map((names) => names.split('|').reduce((all, name) => all | fs.constants[`O_${name}`], 0))
for (const flags of [...texts, ...numbers, 1.5, 2 ** 31, null, true])
  console.log(
    JSON.stringify([
      flags,
      ...['file', 'missing', 'link', 'dangling', '.'].map((name) => attempt(() => use(name, flags))),
    ]),
  )
console.log(attempt(() => fs.writeFileSync('file', '', { flush: 1 })))
fs.rmSync(folder, { recursive: true })
