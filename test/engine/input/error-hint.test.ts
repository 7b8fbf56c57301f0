import { EventEmitter } from 'node:events'
import { expect, it } from 'vitest'
import { appendErrorHint } from '../../../src/engine/input/index.js'
import { seal } from '../../../src/engine/kernel/seal.js'

function thrownBy(act: () => unknown): unknown {
  try {
    act()
  } catch (error) {
    return error
  }
  throw new Error('nothing was thrown')
}

const changes: ((message: any) => unknown)[] = [
  ({ log }) => log.push(1),
  ({ log }) => log.pop(),
  ({ log }) => log.shift(),
  ({ log }) => log.unshift(1),
  ({ log }) => log.splice(0, 1),
  ({ log }) => log.sort(),
  ({ log }) => log.reverse(),
  ({ log }) => log.fill(0),
  ({ log }) => (log.length = 0),
  (message) => message.term++,
  (message) => (message.other = 1),
  (message) => delete message.term,
  (message) => Object.assign(message, { term: 2 }),
  (message) => Object.defineProperty(message, 'term', { value: 2 }),
  (message) => Object.defineProperty(message, 'other', { value: 2 }),
  (message) => Object.setPrototypeOf(message, Map.prototype),
]

it.each(changes)('appendErrorHint explains that messages are frozen for the error thrown by %s', (change) => {
  const message = { term: 1, log: [2, 1] }
  seal(message)
  const error = thrownBy(() => change(message))
  expect(appendErrorHint('threw', error, false)).toMatch(/^threw\nenv\.send.* freeze .*structuredClone/)
  expect(appendErrorHint('threw', error, true)).toBe('threw')
})

it('appendErrorHint names the class of an EventEmitter that has no error listener', () => {
  class Client extends EventEmitter {}
  const error = thrownBy(() => new Client().emit('error', new Error('read ECONNRESET')))
  expect(appendErrorHint('threw', error, true)).toBe(
    "threw\nan instance of Client emitted it as an 'error' event, for which it has no listener",
  )
})

it.each([null, 'not extensible', new TypeError('x is not a function')])(
  'appendErrorHint adds no hint for the thrown value %s',
  (error) => {
    expect(appendErrorHint('threw', error, false)).toBe('threw')
  },
)
