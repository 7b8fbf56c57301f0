// Reads its settings from another service at its start, and exits if it cannot. The supervisor starts it again.
import { createServer } from 'node:http'

try {
  const greeting = await (await fetch('http://hello:3000/', { signal: AbortSignal.timeout(2000) })).text()
  createServer((_request, response) => response.end(greeting)).listen(3000)
} catch {
  process.exit(1)
}
