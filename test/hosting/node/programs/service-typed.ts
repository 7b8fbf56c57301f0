// An ES module in TypeScript that waits outside of functions, and throws.
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'

interface Answer {
  readonly said: string
}

type Maker<T> = (text: string) => T

const answer: Maker<Answer> = (said) => ({ said })
await sleep(10)

export const ready: Answer = answer('ready')

createServer((_request, response) => {
  const wrong = undefined as unknown as Answer
  response.end(wrong.said)
}).listen(80)
