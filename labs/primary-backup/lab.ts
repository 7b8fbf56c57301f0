import { at, linearizable, recovers, scenario, seconds } from 'seedbed'
import { kv } from 'seedbed/check'
import { lab, type Part, type Property, type Talk } from 'seedbed/lab'
import { storeClients } from '../common/clients'
import { storm } from '../common/faults'
import { AFTER_OUTAGE, answeringAll, CROWD, crowdsOf, ENDLESS, large, LARGE, OUTAGE } from '../common/large'
import {
  allAnswered,
  answering,
  answerTo,
  asking,
  conversation,
  ever,
  fromNow,
  LONG,
  MANY,
  PATIENT,
  PROMPT,
  reaction,
  SETTLED,
  SILENCES,
  type Asked,
  type Sent,
} from '../common/talk'
import { countdown, KEYS, shown, STEPS, TEXTS } from '../common/values'
import { STORES, withViews } from './grader/views'

/** The longest time until a message is sent again, ms. A primary may send only when its timer runs out. */
const RETRY = 500

/** The view service speaks as n3. */
const announce = (talk: Talk, number: number, primary: string, backup: string | null) =>
  talk.send('n3', { type: 'view', number, primary, backup })

const anyView = ({ random }: Talk) => random.int(10, 90)
const append = ({ random }: Talk, value: string) => ({
  f: 'append',
  id: `r${random.int(1, 1e9)}`,
  key: 'k',
  value,
})
const get = ({ random }: Talk) => ({ f: 'get', id: `r${random.int(1, 1e9)}`, key: 'k' })

const confirmed = (view: number, id: string | null) => ({ type: 'confirmed', view, id })

/** Waits for the copy that the new primary n1 sends to its backup. */
async function copyOf(talk: Talk, view: number, to = 'n2'): Promise<Sent> {
  const copy = await ever(talk).first({ type: 'copy', to, view }, RETRY)
  return (
    copy ??
    talk.broken(`n1 leads view ${view} with the backup ${to}, and sends it no copy of its data`, 'view')
  )
}

/** Confirms that copy, and returns its data. */
async function confirmCopy(talk: Talk, view: number): Promise<unknown> {
  const { data } = await copyOf(talk, view)
  await talk.send('n2', confirmed(view, null))
  return data
}

/** Sends a message to the backup n1, and returns its answer. */
const answerOf = async (talk: Talk, message: object): Promise<string | undefined> =>
  (await reaction(talk, 'n2', message, ({ type }) => type === 'confirmed' || type === 'refused'))?.type

/** Lets n1 lead a view without a backup, and read the key. */
async function readAlone(talk: Talk, view: number): Promise<unknown> {
  await announce(talk, view, 'n1', null)
  return (await talk.ask(get(talk), RETRY))?.result
}

const hasResult = async (talk: Talk, asked: Asked): Promise<boolean> =>
  'result' in Object(await answerTo(talk, asked, SETTLED))

/** Makes n1 the primary and n2 its backup. Returns the number of the view. */
async function leads(talk: Talk): Promise<number> {
  const view = anyView(talk)
  await announce(talk, view, 'n1', 'n2')
  await confirmCopy(talk, view)
  return view
}

/** Sends a request to the primary n1, which must forward it. The answer arrives later. */
async function forwarded(talk: Talk, request: { id: string }): Promise<Asked & { message: Sent }> {
  const asked = asking(talk, request)
  const message = await ever(talk).first((sent) => sent.to === 'n2' && sent.request?.id === request.id, RETRY)
  return message === undefined
    ? talk.broken('the primary n1 gets a request, and does not send it to its backup n2', 'serve')
    : Object.assign(asked, { message })
}

/** Lets the primary n1 carry out a request, and returns its answer. It may know the answer to a repeated request already. */
async function carriedOut(talk: Talk, view: number, request: { id: string }): Promise<any> {
  const asked = asking(talk, request)
  for (const end = talk.now() + 2 * RETRY; talk.now() < end && asked.answer === undefined;) {
    const message = await talk.next('n2', 'forward', 20)
    if (message !== undefined) await talk.send('n2', confirmed(view, message.request?.id))
  }
  return (
    asked.answer ??
    talk.broken('the backup n2 confirms each request, and the primary n1 does not answer', 'confirmed')
  )
}

const primaries: Property[] = [
  {
    name: 'only the primary answers',
    points: 8,
    rule: 'A server that does not lead in its latest view answers { notPrimary: true }. Older views that arrive late change nothing.',
    test: conversation(async (talk) => {
      const view = anyView(talk)
      await announce(talk, view, 'n2', 'n1')
      await announce(talk, view - 1, 'n1', null)
      const answer = await talk.ask(get(talk), RETRY)
      if (answer?.notPrimary !== true)
        talk.broken(`n2 leads view ${view}, and n1 answers ${JSON.stringify(answer)} to a client`, 'serve')
    }),
  },
  {
    name: 'works without a backup',
    points: 5,
    rule: 'If the view has no backup, the primary answers alone.',
    test: conversation(async (talk) => {
      await announce(talk, anyView(talk), 'n1', null)
      const [a, b] = [`a${anyView(talk)}`, `b${anyView(talk)}`]
      await talk.ask(append(talk, a), RETRY)
      const answer = await talk.ask(append(talk, b), RETRY)
      if (answer?.result !== a + b)
        talk.broken(`"${a}" and "${b}" were appended, and n1 answers ${JSON.stringify(answer)}`, 'serve')
    }),
  },
  {
    name: 'answers after the backup',
    points: 12,
    rule: 'The client gets an answer when the backup has confirmed its request. Otherwise the data is lost with the primary.',
    test: conversation(async (talk) => {
      const view = await leads(talk)
      const request = append(talk, 'a')
      const asked = await forwarded(talk, request)
      const again = asking(talk, request)
      await talk.send('n2', confirmed(view, null))
      await talk.send('n2', confirmed(view, 'r0'))
      await talk.send('n2', confirmed(view - 1, request.id))
      // A primary must not give up on its backup: only the view service decides that.
      await talk.sleep(seconds(4))
      if ('result' in Object(asked.answer) || 'result' in Object(again.answer))
        talk.broken('the backup n2 has not confirmed a request in this view, and n1 answers', 'serve')
      if (asked.message.view !== view)
        talk.broken(`n1 leads view ${view} and forwards a request of view ${asked.message.view}`, 'serve')
      if ((await carriedOut(talk, view, request)).result !== 'a')
        talk.broken(
          'the backup n2 has confirmed an append of "a", and n1 answers with another result',
          'confirmed',
        )
    }),
  },
  {
    name: 'sends requests again',
    points: 8,
    rule: 'Messages may be lost: the primary sends a request until the backup confirms it.',
    test: conversation(async (talk) => {
      await leads(talk)
      const request = append(talk, 'a')
      await forwarded(talk, request)
      const again = await fromNow(talk).first({ type: 'forward', to: 'n2' }, 2 * RETRY)
      if (again?.request?.id !== request.id)
        talk.broken(
          'the backup n2 does not confirm a request for a second, and n1 does not send it again',
          'serve',
        )
    }),
  },
  {
    name: 'asks the backup for reads, too',
    points: 12,
    rule: 'A primary that was replaced may not know it. The backup tells it, so even a read needs a confirmation.',
    test: conversation(async (talk) => {
      const view = await leads(talk)
      const request = get(talk)
      const asked = await forwarded(talk, request)
      await talk.send('n2', { type: 'refused', view, id: request.id })
      if (await hasResult(talk, asked))
        talk.broken(
          `the backup n2 refuses a read, because it knows a later view, and n1 answers ${JSON.stringify(asked.answer)}`,
          'refused',
        )
    }),
  },
]

const repeated: Property[] = [
  {
    name: 'carries out a repeated request once',
    points: 12,
    rule: 'A client that gets no answer sends its request again. The server recognises the id, and answers with the first result.',
    test: conversation(async (talk) => {
      const view = await leads(talk)
      const request = append(talk, 'a')
      const first = await carriedOut(talk, view, request)
      const later = await carriedOut(talk, view, append(talk, 'b'))
      await announce(talk, view + 1, 'n1', null)
      for (let n = 0; n < MANY; n++) asking(talk, { ...append(talk, 'x'), key: `k${n}` })
      await talk.sleep(RETRY)
      const again = await carriedOut(talk, view, request)
      if (again.result !== first.result)
        talk.broken(
          `a request gets ${JSON.stringify(first.result)}, arrives again, and gets ${JSON.stringify(again.result)}`,
          'serve',
        )
      const read = await carriedOut(talk, view, get(talk))
      if (first.result !== 'a' || later.result !== 'ab' || read.result !== 'ab')
        talk.broken(
          `"a", "b" and again the first request were appended, and n1 reads ${JSON.stringify(read.result)}`,
          'serve',
        )
    }),
  },
]

/** Lets n1 take the data that another server with this solution has copied: its own copy, which it sends as a primary. */
async function copyWith(talk: Talk, value: string, request: object): Promise<unknown> {
  await announce(talk, 1, 'n1', null)
  await talk.ask(request, RETRY)
  await talk.ask(append(talk, value), RETRY)
  await announce(talk, 2, 'n1', 'n2')
  return confirmCopy(talk, 2)
}

const backups: Property[] = [
  {
    name: 'takes over',
    points: 13,
    rule: 'The backup carries out each request that it confirms. When it leads, it has all data.',
    test: conversation(async (talk) => {
      const request = append(talk, 'a')
      const data = await copyWith(talk, 'b', request)
      await announce(talk, 3, 'n2', 'n1')
      if ((await answerOf(talk, { type: 'copy', view: 3, data })) !== 'confirmed')
        talk.broken('n1 does not confirm a copy', 'copy')
      const later = append(talk, 'c')
      for (const time of ['', ' that arrives again'])
        if ((await answerOf(talk, { type: 'forward', view: 3, request: later })) !== 'confirmed')
          talk.broken(`n1 does not confirm a request${time}`, 'forward')
      const value = await readAlone(talk, 4)
      if (value !== 'abc')
        talk.broken(
          `the backup n1 has confirmed a copy with "ab" and, twice, a request that appends "c". It leads, and reads ${JSON.stringify(value)}`,
          'forward',
        )
      if ((await talk.ask(later, RETRY))?.result !== 'abc')
        talk.broken(
          'a client sends a request again that n1 has confirmed as the backup, and gets another result',
          'forward',
        )
      const again = await talk.ask(request, RETRY)
      if (again?.result !== 'a')
        talk.broken(
          `a client sends its first request again, now to n1, and gets ${JSON.stringify(again?.result)} instead of "a"`,
          'copy',
        )
    }),
  },
  {
    name: 'ignores a late copy',
    points: 8,
    rule: 'A copy may arrive twice. The backup takes only the first one of a view, because the second would undo later requests.',
    test: conversation(async (talk) => {
      const copy = { type: 'copy', view: 3, data: await copyWith(talk, 'b', append(talk, 'a')) }
      const forward = { type: 'forward', view: 3, request: append(talk, 'c') }
      await announce(talk, 3, 'n2', 'n1')
      for (const message of [copy, forward]) await answerOf(talk, message)
      // The view service repeats its views.
      await announce(talk, 3, 'n2', 'n1')
      await answerOf(talk, copy)
      const value = await readAlone(talk, 4)
      if (value !== 'abc')
        talk.broken(
          `the backup n1 gets a copy with "ab", a request that appends "c", and the copy again. It leads, and reads ${JSON.stringify(value)}`,
          'copy',
        )
    }),
  },
  {
    name: 'refuses an old primary',
    points: 12,
    rule: 'A backup refuses copies and requests of older views, so that a replaced primary notices it.',
    test: conversation(async (talk) => {
      const data = await copyWith(talk, 'b', append(talk, 'a'))
      const view = anyView(talk)
      await announce(talk, view, 'n3', 'n1')
      await reaction(talk, 'n3', { type: 'copy', view, data }, { type: 'confirmed' })
      await reaction(talk, 'n3', { type: 'forward', view, request: append(talk, 'c') }, { type: 'confirmed' })
      for (const role of ['the backup', 'the primary']) {
        if (
          (await answerOf(talk, { type: 'forward', view: view - 1, request: append(talk, 'd') })) !==
          'refused'
        )
          talk.broken(
            `n1 is ${role} of a later view, and does not refuse a request of view ${view - 1}`,
            'forward',
          )
        if ((await answerOf(talk, { type: 'copy', view: view - 1, data })) !== 'refused')
          talk.broken(`n1 is ${role} of a later view, and does not refuse a copy of view ${view - 1}`, 'copy')
        if (String(await readAlone(talk, view + 1)).includes('d'))
          talk.broken('n1 has refused a request, and has carried it out', 'forward')
      }
    }),
  },
]

/** Changes the view while a request waits. Late confirmations of the old view must not count. */
const newBackup = (to: string): Part => ({
  rule: 'In each view, the backup first gets a copy. Only its confirmations of this view count, and requests follow when the copy is confirmed.',
  test: conversation(async (talk) => {
    const view = await leads(talk)
    const request = append(talk, 'a')
    const asked = await forwarded(talk, request)
    await announce(talk, view + 2, 'n1', to)
    await copyOf(talk, view + 2, to)
    for (const id of [null, request.id]) await talk.send('n2', confirmed(view, id))
    asking(talk, append(talk, 'b'))
    if (await hasResult(talk, asked))
      talk.broken(`n1 leads view ${view + 2}, gets a confirmation of view ${view}, and answers`, 'confirmed')
    if (await ever(talk).first({ type: 'forward', view: view + 2 }, PROMPT))
      talk.broken(
        `${to} has not confirmed the copy of view ${view + 2}, and n1 forwards a request to it`,
        'view',
      )
  }),
})

const replacesItsData: Part = {
  rule: 'A copy replaces the data and the results of the backup. The backup may have carried out requests that the primary has dropped.',
  test: conversation(async (talk) => {
    const data = await copyWith(talk, 'b', append(talk, 'a'))
    const dropped = [append(talk, 'c'), { ...append(talk, 'd'), key: 'other' }]
    for (const view of [3, 5]) {
      await announce(talk, view, 'n2', 'n1')
      await answerOf(talk, { type: 'copy', view, data })
      for (const request of view === 3 ? dropped : [])
        await answerOf(talk, { type: 'forward', view, request })
    }
    const results = [await readAlone(talk, 6)]
    for (const request of [{ ...get(talk), key: 'other' }, dropped[0], get(talk)])
      results.push((await talk.ask(request, RETRY))?.result)
    if (JSON.stringify(results) !== JSON.stringify(['ab', '', 'abc', 'abc']))
      talk.broken(
        'the backup n1 confirms requests, gets the copy of a later view without them, and keeps something of them',
        'copy',
      )
  }),
}

const oneAtATime: Part = {
  rule: 'Messages overtake each other. To keep the order, the primary forwards one request at a time.',
  test: conversation(async (talk) => {
    await leads(talk)
    const [first, second] = [append(talk, 'a'), append(talk, 'b')]
    await forwarded(talk, first)
    asking(talk, second)
    if (await ever(talk).first(({ type, request }) => type === 'forward' && request?.id === second.id, RETRY))
      talk.broken('the backup n2 has not confirmed a request, and n1 forwards the next one', 'serve')
  }),
}

/**
 * Lets several requests wait while the backup is silent. Then it confirms everything.
 *
 * @param next - the backup of a view that begins meanwhile
 */
const answersAll = (silence: number, next?: string | null): Part => ({
  rule: 'The primary answers each waiting request in the end. It sends copies and requests until they are confirmed, or until the view changes.',
  seeds: 1,
  test: conversation(async (talk) => {
    const view = await leads(talk)
    const asked = [...'abcd'].map((value) => asking(talk, append(talk, value), 3 * LONG))
    await talk.sleep(PROMPT)
    if (next !== undefined) await announce(talk, view + 1, 'n1', next)
    await talk.sleep(silence)
    const confirm = (sent: Sent) =>
      ['copy', 'forward'].includes(sent.type) && confirmed(sent.view, sent.request?.id ?? null)
    if (await answering(talk, confirm, () => allAnswered(asked))) return
    const when =
      next === null
        ? 'a view without a backup begins'
        : `the backup${next === undefined ? '' : ' of a new view'} is silent for ${silence / 1000} s and then confirms everything`
    talk.broken(
      `four requests wait, ${when}, and n1 does not answer all of them`,
      next === undefined ? 'serve' : 'view',
    )
  }, PATIENT),
})

/** Lets the primary n1 answer requests without a backup, and returns the results. */
const resultsOf = (talk: Talk, requests: readonly object[]): Promise<unknown[]> =>
  Promise.all(requests.map(async (request) => (await talk.ask(request, RETRY))?.result))

/** Lets n1 copy its data in this view, get the copy back as the backup, and lead alone two views later. */
async function takesOverItsCopy(talk: Talk, view: number): Promise<void> {
  await announce(talk, view, 'n1', 'n2')
  const data = await confirmCopy(talk, view)
  await announce(talk, view + 1, 'n2', 'n1')
  await answerOf(talk, { type: 'copy', view: view + 1, data })
  await announce(talk, view + 2, 'n1', null)
}

const copiesEverything = large(
  'A copy has all values and the results of all requests, however many they are. Reads and empty texts count, too.',
  async (talk) => {
    await announce(talk, 1, 'n1', null)
    const keys = countdown(LARGE).map((n) => KEYS[n] ?? `key ${n}`)
    const reads = keys.slice(-CROWD).map((key) => ({ ...get(talk), key }))
    const appends = keys.map((key, i) => ({ ...append(talk, TEXTS[i] ?? `v${i}`), id: `r${LARGE - i}`, key }))
    const steps = [
      { what: 'a read of an empty key', requests: reads, expected: () => '' },
      { what: 'an append', requests: appends, expected: ({ value }: any) => value },
    ]
    for (const when of ['', ` again, after ${LARGE} others`, ` again, after ${LARGE} others and a copy`]) {
      if (when.endsWith('copy')) await takesOverItsCopy(talk, 2)
      for (const { what, requests, expected } of steps)
        for (const crowd of crowdsOf<object>(requests))
          for (const [i, result] of (await resultsOf(talk, crowd)).entries())
            if (result !== expected(crowd[i]))
              talk.broken(
                `n1 gets ${what}${when}, and answers ${shown(result)} instead of ${shown(expected(crowd[i]))}`,
                'serve',
              )
    }
    for (const crowd of crowdsOf(appends)) {
      const results = await resultsOf(
        talk,
        crowd.map(({ key }, i) => ({ f: 'get', id: `read ${i} ${key}`, key })),
      )
      const lost = crowd.find(({ value }, i) => results[i] !== value)
      if (lost !== undefined)
        talk.broken(
          `n1 takes over a copy with ${LARGE} keys, and has lost the value of ${shown(lost.key)}`,
          'copy',
        )
    }
  },
)

const remembersReads = large(
  'The backup remembers the result of each request, also of a read.',
  async (talk) => {
    const data = await copyWith(talk, 'b', append(talk, 'a'))
    await announce(talk, 3, 'n2', 'n1')
    await answerOf(talk, { type: 'copy', view: 3, data })
    const read = get(talk)
    const [first, second] = [append(talk, 'c'), append(talk, 'd')]
    for (const request of [read, first, second, first])
      await answerOf(talk, { type: 'forward', view: 3, request })
    await announce(talk, 4, 'n1', null)
    const [result, value] = await resultsOf(talk, [read, get(talk)])
    if (value !== 'abcd')
      talk.broken(
        `the backup n1 has "ab", confirms appends of "c" and "d", gets the first one again, leads, and reads ${shown(value)}`,
        'forward',
      )
    if (result !== 'ab')
      talk.broken(
        `the backup n1 confirms a read of "ab" and two appends, leads, gets the read again, and answers ${shown(result)}`,
        'forward',
      )
  },
)

const comparesNumbers = large(
  'Views are compared as numbers. A backup refuses each view except its latest one.',
  async (talk) => {
    const data = await copyWith(talk, 'b', append(talk, 'a'))
    for (const [older, view] of STEPS) {
      for (const number of [older, view, older]) await announce(talk, number, 'n2', 'n1')
      if ((await answerOf(talk, { type: 'copy', view, data })) !== 'confirmed')
        talk.broken(
          `n1 hears of the views ${older}, ${view} and ${older}, and does not confirm the copy of view ${view}`,
          'view',
        )
      for (const other of [older, view + 1])
        for (const message of [
          { type: 'forward', view: other, request: append(talk, 'c') },
          { type: 'copy', view: other, data },
        ])
          if ((await answerOf(talk, message)) !== 'refused')
            talk.broken(
              `n1 is in view ${view}, and does not refuse a ${message.type} of view ${other}`,
              message.type,
            )
    }
  },
)

const neverGivesUp = (lost: 'copy' | 'forward'): Part =>
  large(
    'The primary answers each waiting request in the end, however many wait and however long the backup is silent.',
    async (talk) => {
      await (lost === 'copy' ? announce(talk, anyView(talk), 'n1', 'n2') : leads(talk))
      const asked = countdown(CROWD).map(() => asking(talk, append(talk, 'x'), ENDLESS))
      await talk.sleep(OUTAGE)
      const confirm = (sent: Sent) =>
        ['copy', 'forward'].includes(sent.type) && confirmed(sent.view, sent.request?.id ?? null)
      await answeringAll(talk, confirm, () => allAnswered(asked), AFTER_OUTAGE + CROWD * RETRY)
      if (asked.some(({ answer }) => !('result' in Object(answer))))
        talk.broken(
          `${CROWD} requests wait, each ${lost} is lost for 5 minutes, and n1 does not give each a result afterwards`,
          'serve',
        )
    },
  )

const between = { from: ['server'], to: ['server'] }

const clients = storeClients({ servers: STORES, onlyAppends: true }, 25)

const together: Property = {
  name: 'clients see one store',
  points: 10,
  rule: 'All servers carry out requests in the same order, and a copy replaces the data of the backup, so that clients notice no change of the primary.',
  test: [
    newBackup('n2'),
    newBackup('n3'),
    replacesItsData,
    oneAtATime,
    ...SILENCES.flatMap((silence) => [answersAll(silence), answersAll(silence, 'n3')]),
    answersAll(0, null),
    copiesEverything,
    remembersReads,
    comparesNumbers,
    neverGivesUp('copy'),
    neverGivesUp('forward'),
    {
      seeds: 80,
      publicSeeds: true,
      // These servers have no disks, so none of them crashes.
      test: (server) =>
        storm(
          {
            servers: withViews(server, seconds(4)),
            clients,
            duration: seconds(5),
            checks: [linearizable(kv())],
          },
          [...STORES, 'n4'],
        ),
    },
    {
      seeds: 15,
      requires: 'a client that was answered',
      test: (server) =>
        scenario({
          name: 'takeover',
          servers: withViews(server, seconds(2)),
          clients,
          faults: [
            at(0).fault('loss', { rate: 0.2, ...between }),
            at(0).fault('duplicate', { rate: 0.2, ...between }),
          ],
          schedules: true,
          duration: seconds(3),
          checks: [linearizable(kv()), recovers({ within: seconds(30) })],
        }),
    },
  ],
}

export default lab({
  name: 'primary-backup',
  summary: 'a backup takes over when the primary fails',
  file: 'store.ts',
  solution: 'Store',
  messages: ['forward', 'copy', 'confirmed', 'refused'],
  fields: {
    messages: {
      forward: ['view', 'request.id'],
      copy: ['view', 'data'],
      confirmed: ['view', 'id'],
      refused: ['view', 'id'],
    },
    answers: () => [['result'], ['notPrimary']],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'the primary', properties: primaries },
    { name: 'repeated requests', properties: repeated },
    { name: 'the backup', properties: backups },
    { name: 'all servers', properties: [together] },
  ],
})
