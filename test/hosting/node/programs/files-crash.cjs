// Says which of its files are whole. On its first start it writes them: one early, two shortly before a crash after 35 s.
const fs = require('node:fs')
const names = ['early', 'flushed', 'recent']
const contentOf = (name) => (fs.existsSync(name) ? fs.readFileSync(name, 'utf8') : null)
console.log(JSON.stringify(names.map((name) => contentOf(`/data/${name}`))))
if (contentOf('/data/early') === null) {
  fs.writeFileSync('/data/early', 'early')
  setTimeout(() => {
    fs.writeFileSync('/data/recent', 'recent')
    const fd = fs.openSync('/data/flushed', 'w')
    fs.writeSync(fd, 'flushed')
    fs.fsyncSync(fd)
  }, 34_000)
}
setInterval(() => {}, 1000)
