import { EventEmitter } from 'node:events'
import { readFile } from 'node:fs'
import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { kvWorkload, run, scenario, type ClientEnv, type RunResult } from 'seedbed'

/** Runs two servers with these handlers. */
function withHandlers(handlers: (env: ClientEnv) => any, options = {}) {
  const of = scenario({
    name: 'mistake',
    servers: { count: 2, process: handlers },
    duration: 100,
    checks: [],
  })
  return run(of, { seed: 1, trace: true, ...options })
}

const messagesOf = async (result: Promise<RunResult>) =>
  (await result).violations.map(({ check, message }) => `${check}: ${message.replace(/:\d+/g, ':LINE')}`)

describe('a process that lacks a handler', () => {
  it('fails at its first message, with the line that sent it', async () => {
    const voter = (env: ClientEnv) => ({ start: () => env.send(env.peers[0], 'vote'), onMessage() {} })
    expect(await messagesOf(withHandlers(voter))).toEqual([
      expect.stringMatching(
        /^no-uncaught-errors: n\d got a message from n\d, but its process has no method receive\(message, from\)\. An empty method ignores all messages\. The message was sent at process-mistakes.test.ts:LINE$/,
      ),
    ])
  })

  it('for messages gets the hint that serve() receives only requests from env.call', async () => {
    const service = (env: ClientEnv) => ({ start: () => env.send(env.peers[0], 'hello'), serve() {} })
    expect((await messagesOf(withHandlers(service)))[0]).toContain('serve gets only the requests of env.call')
  })

  it('may ignore messages if it has no method at all', async () => {
    const oneSends = (env: ClientEnv) =>
      env.id === 'n1' ? { start: () => env.send('n2', 'hello') } : new (class {})()
    expect(await messagesOf(withHandlers(oneSends))).toEqual([])
  })

  it('may ignore messages if it only has serve(), and other servers have receive()', async () => {
    const mixed = (env: ClientEnv) =>
      env.id === 'n1' ? { start: () => env.send('n2', 'hello'), receive() {} } : { serve() {} }
    expect(await messagesOf(withHandlers(mixed))).toEqual([])
  })

  it('fails when its timer expires, but not if it has cancelled the timer', async () => {
    const sets = (env: ClientEnv) => ({ start: () => env.setTimer('election', 10), onTimer() {} })
    expect(await messagesOf(withHandlers(sets))).toEqual([
      'no-uncaught-errors: the timer "election" of n1 expired, but its process has no method timeout(name). The timer was set at process-mistakes.test.ts:LINE',
    ])
    const cancels = (env: ClientEnv) => ({ start: () => (env.setTimer('a', 10), env.cancelTimer('a')) })
    expect(await messagesOf(withHandlers(cancels))).toEqual([])
  })

  it.each([
    ['nothing', () => {}, 'found undefined'],
    ['a promise', async () => ({}), 'found a promise'],
  ])('is rejected if its factory returns %s', async (_what, factory, found) => {
    expect((await messagesOf(withHandlers(factory)))[0]).toContain(`an object with its handlers; ${found}`)
  })
})

describe('a client', () => {
  const withClient = (process: (env: ClientEnv) => any) =>
    messagesOf(
      run(
        scenario({
          name: 'client',
          servers: { count: 1, process: () => ({ serve: () => null, receive() {} }) },
          clients: { count: 1, process, workload: kvWorkload({ operations: 2 }) },
          duration: 1000,
          checks: [],
        }),
        { seed: 1 },
      ),
    )
  const ignored = 'returned without a call of env.ok, env.fail or env.info'

  it.each([
    [
      'only returns the response',
      (env: ClientEnv) => ({ invoke: (input: unknown) => env.call('n1', input, { timeout: 100 }) }),
    ],
    [
      'discards the response',
      (env: ClientEnv) => ({
        invoke: async (input: unknown) => void (await env.call('n1', input, { timeout: 100 })),
      }),
    ],
    [
      'returns a value at once',
      (env: ClientEnv) => ({ invoke: (input: unknown) => (env.send('n1', input), 'done'), receive() {} }),
    ],
  ])('gets a hint to call env.ok, env.fail or env.info if its invoke() %s', async (_what, process) => {
    expect((await withClient(process))[0]).toContain(
      `invoke of c1 (process-mistakes.test.ts:LINE) ${ignored}`,
    )
  })

  it('gets no hint about env.ok while it is waiting for a message', async () => {
    const [message] = await withClient((env: ClientEnv) => ({
      invoke: (input: unknown) => env.send('n1', input),
      receive() {},
    }))
    expect(message).toMatch(/^recovers/)
    expect(message).not.toContain(ignored)
  })

  it('may return a value, and end the operation later', async () => {
    const later = (env: ClientEnv) => ({
      invoke: () => (env.setTimer('t', 1), 1),
      timeout: () => env.ok(null),
    })
    expect(await withClient(later)).toEqual([])
  })

  it('may omit receive(), unless it has another method that could be a misnamed handler', async () => {
    const asks = (env: ClientEnv) => ({ invoke: () => (env.send(env.id, 'reply'), env.ok(null)) })
    expect(await withClient(asks)).toEqual([])
    expect((await withClient((env: ClientEnv) => ({ ...asks(env), onReply() {} })))[0]).toContain(
      'has no method receive',
    )
  })

  it('fails the run if it has no invoke() method', async () => {
    expect(await withClient(() => ({}))).toEqual([
      'no-uncaught-errors: c1 got an operation, but its process has no method invoke(input, id)',
    ])
  })
})

it.each([
  [
    'no options',
    (env: any) => env.call('n2', 'a'),
    'env.call needs options with a timeout.*found (undefined|nothing)',
  ],
  [
    'a number as options',
    (env: any) => env.call('n2', 'a', 100),
    'env.call needs options with a timeout.*found 100',
  ],
  ['no timeout', (env: any) => env.call('n2', 'a', {}), 'env.call needs options with a timeout'],
  ['a callback', (env: any) => env.setTimer(() => {}, 10), 'env.setTimer takes a name and ms'],
])(
  'an invalid env.call or env.setTimer with %s is reported, even if the handler catches the error',
  async (_what, call, text) => {
    const catches = (env: ClientEnv) => ({
      async start() {
        try {
          await call(env)
        } catch {
          // It takes the error for a lost answer.
        }
      },
    })
    expect((await messagesOf(withHandlers(catches)))[0]).toMatch(
      new RegExp(`${text}.* at process-mistakes.test.ts:LINE`),
    )
  },
)

describe('a deferred callback', () => {
  const greeter = (defer: (act: () => void) => unknown) => (env: ClientEnv) => ({
    start: () => void defer(() => env.send(env.peers[0], 'hello')),
    receive: (message: string) => env.log(message),
  })

  it.each([
    ['process.nextTick', (act: () => void) => process.nextTick(act)],
    ['queueMicrotask', (act: () => void) => queueMicrotask(act)],
    ['a stream', (act: () => void) => Readable.from(['a']).on('data', act)],
  ])('of %s runs deterministically within the event that scheduled it', async (_what, defer) => {
    const [deferred, again] = [await withHandlers(greeter(defer)), await withHandlers(greeter(defer))]
    expect(deferred.violations).toEqual([])
    expect([...deferred.trace!].filter(({ kind }) => kind === 'log')).toHaveLength(2)
    expect(again.digest).toBe(deferred.digest)
  })

  it.each([
    ['a tick', () => process.nextTick(() => JSON.parse('{')), 'SyntaxError'],
    ['a microtask', () => queueMicrotask(() => JSON.parse('{')), 'SyntaxError'],
    [
      'an emitter',
      () => process.nextTick(() => new EventEmitter().emit('error', new Error('no'))),
      'Error: no',
    ],
  ])('that throws in %s fails its node', async (_what, start, error) => {
    expect((await messagesOf(withHandlers(() => ({ start }))))[0]).toContain(`n1 threw ${error}`)
  })

  it('that uses env makes run() reject if the determinism guard is off', async () => {
    const unguarded = withHandlers(greeter(process.nextTick), { guard: false })
    await expect(unguarded).rejects.toThrow('acted outside of its handlers')
  })
})

it('a thrown value that cannot be converted to a string is reported as an uncaught error', async () => {
  const throws = () => ({ start: () => Promise.reject(Object.create(null) as Error) })
  expect(await messagesOf(withHandlers(throws))).toEqual([
    'no-uncaught-errors: a handler of n1 threw a value that has no text',
  ])
})

it('process.exit in a handler is reported as a violation, and does not end the host process', async () => {
  expect(await messagesOf(withHandlers(() => ({ start: () => process.exit(1) })))).toEqual([
    expect.stringContaining(
      'process.exit(1) was called, which would end seedbed at process-mistakes.test.ts:LINE',
    ),
  ])
})

it('an error in a real I/O callback after the run does not become an uncaught exception of the host', async () => {
  const escaped: unknown[] = []
  const onEscape = (error: unknown) => escaped.push(error)
  process.on('uncaughtException', onEscape)
  let calls = 0
  const reads = () => ({
    start: () =>
      readFile('/no/such/file', (error) => {
        calls++
        throw error!
      }),
  })
  const [message] = await messagesOf(withHandlers(reads))
  await expect.poll(() => calls).toBeGreaterThan(0)
  await new Promise((resolve) => readFile('/no/such/file', () => setImmediate(resolve)))
  process.off('uncaughtException', onEscape)
  expect(message).toContain('determinism: n1 started work on real files')
  expect(escaped).toEqual([])
})
