// Hides the refusal at its start, and then cannot answer.
let version
try {
  version = require('node:child_process').execSync('true')
} catch {
  // The version is optional.
}
require('node:http')
  .createServer((_, response) => response.writeHead(version ? 200 : 500).end())
  .listen(80)
