// Stores each request in a file of its own. In the mode "answers first", it does not wait for the disk.
const fs = require('node:fs')
const http = require('node:http')

fs.mkdirSync('/notes', { recursive: true })
exports.stored = fs.readdirSync('/notes')

http
  .createServer(({ url }, response) => {
    const answer = () => response.end()
    if (process.env.MODE === 'answers first') answer()
    fs.writeFile(`/notes${url}`, 'note', answer)
  })
  .listen(3000)
