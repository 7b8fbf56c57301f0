import timers from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { at, callers, CallTimeoutError, Refusal } from 'seedbed'
import { cluster } from 'seedbed/node'
import { alone, notesOf, ran, type Start } from './members.js'

describe('the transport of a cluster member', () => {
  /** n1 sends the numbers from 0 to 39, and each receiver notes them. */
  const counting = (to: string) =>
    cluster(({ id, send, onMessage, note }) => {
      onMessage((n) => note('got', n))
      for (let n = 0; n < 40 && id === 'n1'; n++) setTimeout(() => send(to, n), 100 + n)
    })
  const all = Array.from({ length: 40 }, (_, n) => n)
  const sorted = (numbers: number[]) => numbers.toSorted((a, b) => a - b)

  it('loses, duplicates and reorders messages', async () => {
    const plain = await notesOf(counting('n2'))
    expect(plain).not.toEqual(all)
    expect(sorted(plain)).toEqual(all)
    expect((await notesOf(counting('n2'), { faults: [at(0).loss(0.5)] })).length).toBeLessThan(40)
    expect((await notesOf(counting('n2'), { faults: [at(0).duplicate(0.5)] })).length).toBeGreaterThan(40)
  })

  it('delays messages that a member sends to itself, but never loses them', async () => {
    const own = await notesOf(counting('n1'), { faults: [at(0).loss(1)] })
    expect(own).not.toEqual(all)
    expect(sorted(own)).toEqual(all)
  })

  it('copies a message with its maps, dates, bytes and classes', async () => {
    class Vote {
      constructor(readonly term: number) {}
    }
    const sent = () => ({
      votes: new Map([['n1', new Vote(2)]]),
      seen: new Set([1]),
      when: new Date(5),
      bytes: [Buffer.from('a'), Uint8Array.of(1)],
      error: new RangeError('late'),
      log: [{ none: undefined }],
    })
    const got: any[] = []
    const servers = cluster(({ id, send, onMessage }) => {
      onMessage((message) => got.push(message))
      const message = sent()
      if (id === 'n1') send('n2', message)
      message.log.push({ none: undefined })
    })
    await notesOf(servers)
    expect(got[0]).toStrictEqual({ ...sent(), error: expect.any(RangeError) })
    expect(got[0].error.message).toBe('late')
    expect(Object.isFrozen(got[0].log)).toBe(false)
  })

  it('resolves a call with its response, and rejects it on a remote error or a timeout', async () => {
    const servers = cluster(async ({ id, call, onCall, note }) => {
      await timers.setTimeout(id === 'n1' ? 1 : 100)
      onCall(async (n, from) => (n > 0 ? `${from} ${n}` : Promise.reject(new Error('too small'))))
      if (id !== 'n1') return
      note('got', await call('n2', 1))
      note('got', await call('n2', 0).catch(String))
      note('got', await call('n3', 1, { timeout: 50 }).catch((error) => error instanceof CallTimeoutError))
    })
    const notes = await notesOf(servers, { faults: [at(50).crash('n3')] })
    expect(notes).toEqual(['n1 1', 'RemoteError: too small', true])
  })

  it('lets clients follow the leader hint in a Refusal error', async () => {
    const servers = cluster(({ id, onCall }) =>
      onCall(() => {
        if (id !== 'n3') throw new Refusal('not the leader', { leader: 'n3' })
        return id
      }),
    )
    const { history } = await ran(servers, { clients: callers('n1', { requests: 2, request: () => 'who' }) })
    expect(new Set(history.map(({ output }) => output))).toEqual(new Set(['n3']))
  })

  it.each<[Start, string]>([
    [({ send }) => send('n2', 1), 'got a message from n\\d, but has never called onMessage'],
    [({ call }) => void call('n2', 1).catch(() => {}), 'got a call from n\\d, but has never called onCall'],
    [
      async ({ send }) =>
        Promise.resolve()
          .then(() => send('n2', { act() {} }))
          .catch(() => {}),
      'send\\(\\) of n1: only plain data',
    ],
    [
      ({ persist }) => persist(new Map(), ['put' as 'set']).catch(() => {}),
      'found "put"; expected the name of a method',
    ],
    [
      () => new Promise(() => void setInterval(() => {}, 100)),
      'the function that starts n\\d has not returned',
    ],
  ])(
    'makes the run undecided, with an explanation, if the member API is misused (case %#)',
    async (start, reason) => {
      expect((await ran(cluster(start))).undecided).toEqual([expect.stringMatching(reason)])
    },
  )
})

it.each([Uint8Array.of(1), Buffer.of(1)])(
  "a member's send() and store copy byte arrays, so later mutations have no effect: %o",
  async (original) => {
    const servers = alone(({ id, send, onMessage, store, note }) => {
      const bytes = Uint8Array.prototype.slice.call(original)
      onMessage((message) => note('got', [message[0], store.get('bytes')[0]]))
      send(id, bytes)
      store.set('bytes', bytes)
      bytes[0] = 2
      store.get('bytes')[0] = 3
    })
    expect(await notesOf(servers)).toEqual([[1, 1]])
  },
)
