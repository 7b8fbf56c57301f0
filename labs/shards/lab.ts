import {
  linearizable,
  recovers,
  scenario,
  seconds,
  type Env,
  type ProcessFactory,
  type Sometimes,
} from 'seedbed'
import { kv } from 'seedbed/check'
import { createProcess } from 'seedbed/kernel'
import { conversation, lab, type Part, type Property, type Said, type Talk } from 'seedbed/lab'
import { storeClients } from '../common/clients'
import { allComeBack, randomFaults, storm } from '../common/faults'
import { AFTER_OUTAGE, crowdsOf, large, LARGE, OUTAGE } from '../common/large'
import {
  answering,
  asking,
  conversation as withAnyName,
  ever,
  fromNow,
  MANY,
  PATIENT,
  PROMPT,
  reaction,
  SETTLED,
  SILENCES,
  type Sent,
} from '../common/talk'
import { countdown, KEYS, shown, STEPS, TEXTS } from '../common/values'

/** The longest time until a handover is sent again, ms. */
const RETRY = 2000

const append = ({ random }: Talk, shard = 0) => ({
  f: 'append',
  id: `r${random.int(1, 1e9)}`,
  shard,
  key: 'k',
  value: `v${random.int(1, 1e4)}`,
})

/** The controller speaks as n3, and moves a shard to n2. */
const move = (talk: Talk, version: number, shard = 0) =>
  talk.send('n3', { type: 'move', shard, version, to: 'n2' })

const received = (talk: Talk, version: number, shard = 0) =>
  talk.send('n2', { type: 'received', shard, version })

const read = (talk: Talk, shard = 0) =>
  talk.ask({ f: 'get', id: `r${talk.random.int(1, 1e9)}`, shard, key: 'k' }, PROMPT)

const REFUSED = { wrongServer: true }

/** Ends the conversation unless n1 gives this answer to a read. */
async function reads(talk: Talk, expected: Said, when: string, handling: string, shard = 0): Promise<void> {
  const answer = await read(talk, shard)
  if (
    answer === undefined ||
    answer?.result !== expected.result ||
    !answer?.wrongServer !== !expected.wrongServer
  )
    talk.broken(
      `${when}, and n1 answers a read with ${JSON.stringify(answer)} instead of ${JSON.stringify(expected)}`,
      handling,
    )
}

/** Waits until n1 sends this version of shard 0 to n2, for the first time or again. */
async function handover(talk: Talk, version: number, when: string, handling = 'move'): Promise<Said> {
  const listener = handling === 'move' ? ever(talk) : fromNow(talk)
  const sent = await listener.first({ type: 'handover', to: 'n2', shard: 0, version }, RETRY)
  return sent ?? talk.broken(`${when}, and n1 does not send version ${version} of shard 0 to n2`, handling)
}

async function leaves(talk: Talk, version: number): Promise<Said> {
  await move(talk, version)
  return handover(talk, version, 'the controller moves shard 0')
}

/** Returns an append, and version 2 of shard 0 with it. */
function secondVersion(talk: Talk) {
  const request = append(talk)
  const contents = { values: { k: request.value }, done: [request.id] }
  return { request, message: { type: 'handover', shard: 0, version: 2, contents } }
}

async function arrives(talk: Talk, message: object, when = ''): Promise<void> {
  if (!(await reaction(talk, 'n2', message, { type: 'received', to: 'n2', shard: 0, version: 2 })))
    talk.broken(`n1 gets version 2 of shard 0${when}, and does not confirm it`, 'handover')
}

/** Gives n1 shard 0 with one append. The first owner hands it to n2 before, and other servers ignore that move. Returns the request and the handover. */
async function comesBack(talk: Talk) {
  await move(talk, 1)
  if (await ever(talk).first({ type: 'handover', to: 'n2', shard: 0, version: 1 }, RETRY))
    await received(talk, 1)
  const second = secondVersion(talk)
  await arrives(talk, second.message)
  return second
}

const owners: Property[] = [
  {
    name: 'carries out a repeated request once',
    points: 8,
    rule: 'A client that gets no answer sends its request again. The shard keeps the ids of all appends.',
    test: conversation(async (talk) => {
      const [first, second] = [append(talk), append(talk)]
      for (const request of [first, second]) await talk.ask(request, PROMPT)
      for (let n = 0; n < MANY; n++) asking(talk, { ...append(talk), key: 'other' })
      await talk.sleep(PROMPT)
      await talk.ask(first, PROMPT)
      await reads(
        talk,
        { result: first.value + second.value },
        `a client repeats the first of two appends, after ${MANY} to another key`,
        'serve',
      )
    }),
  },
  {
    name: 'hands a shard over',
    points: 12,
    rule: 'A shard has at most one owner. The old owner stops serving it before it sends its values and ids.',
    test: conversation(async (talk) => {
      const request = append(talk)
      await talk.ask(request, PROMPT)
      const { contents } = await leaves(talk, 1)
      if (contents?.values?.k !== request.value || contents.done?.includes(request.id) !== true)
        talk.broken(
          `n1 has carried out ${request.id}, which appends ${request.value}, and sends ${JSON.stringify(contents)}`,
          'move',
        )
      await reads(talk, REFUSED, 'n1 has sent shard 0', 'move')
      // The new owner may have the shard although no confirmation arrives.
      await talk.sleep(seconds(8))
      await reads(talk, REFUSED, 'n1 has sent shard 0, gets no confirmation for seconds', 'move')
      if ('result' in Object(await talk.ask(append(talk), PROMPT)))
        talk.broken('n1 has sent shard 0, and carries out an append to it', 'serve')
    }),
  },
  {
    name: 'serves its other shards',
    points: 6,
    rule: 'A move stops only its own shard, even if the new owner does not answer.',
    test: conversation(async (talk) => {
      await leaves(talk, 1)
      const request = append(talk, 1)
      await talk.ask(request, PROMPT)
      await reads(
        talk,
        { result: request.value },
        'shard 0 is moving, a client appends to shard 1',
        'serve',
        1,
      )
    }),
  },
  {
    name: 'sends a shard until it is received',
    points: 10,
    rule: 'A handover may be lost. The old owner sends it again until the new owner confirms this version.',
    test: withAnyName(async (talk) => {
      await comesBack(talk)
      await leaves(talk, 3)
      await received(talk, 1)
      for (const version of [1, 3]) await received(talk, version, 1)
      await talk.sleep(SETTLED)
      await handover(talk, 3, 'n2 has confirmed only an older version and another shard', 'received')
      await received(talk, 3)
      await talk.sleep(SETTLED)
      if (await fromNow(talk).first({ type: 'handover' }, 1000))
        talk.broken('n2 has confirmed a shard, and n1 sends it again', 'received')
    }),
  },
  {
    name: 'remembers a handover',
    points: 10,
    rule: 'A handover is on the disk before it is sent. A restarted server sends it again, and does not serve the shard.',
    test: [false, true].map((isConfirmed) => ({
      test: conversation(async (talk) => {
        const request = append(talk)
        await talk.ask(request, PROMPT)
        let isReceived = false
        await talk.crashDuring(async () => {
          await leaves(talk, 1)
          if (!isConfirmed) return
          await move(talk, 1, 1)
          await ever(talk).first({ type: 'handover', shard: 1 })
          isReceived = true
          for (const shard of [0, 1]) await received(talk, 1, shard)
          await talk.sleep(SETTLED)
        })
        const isSent = ever(talk).has({ type: 'handover' })
        // The controller repeats its moves.
        if (!isSent) await move(talk, 1)
        await reads(talk, REFUSED, 'n1 has sent shard 0 and has restarted', 'move')
        if (isReceived) return
        const { contents } = await handover(talk, 1, 'n1 restarts before n2 confirms', 'start')
        if (contents?.values?.k !== request.value || contents.done?.includes(request.id) !== true)
          talk.broken(`n1 has restarted, and sends shard 0 without ${request.value} or its id`, 'start')
      }),
    })),
  },
]

const remembersAShard: Part = {
  test: conversation(async (talk) => {
    await leaves(talk, 1)
    await received(talk, 1)
    const { request, message } = secondVersion(talk)
    await talk.crashDuring(() => arrives(talk, message))
    if (!ever(talk).has({ type: 'received' })) await arrives(talk, message, ' again')
    await reads(talk, { result: request.value }, 'n1 confirms a shard, restarts', 'handover')
    const later = append(talk)
    for (const one of [request, later]) await talk.ask(one, PROMPT)
    await arrives(talk, message, ' again')
    const when = 'n1 confirms a shard, restarts, gets an old append, a new one and the same shard again'
    await reads(talk, { result: request.value + later.value }, when, 'handover')
  }),
}

const remembersAnAppend: Part = {
  test: withAnyName(async (talk) => {
    const { request } = await comesBack(talk)
    const later = append(talk)
    const result = request.value + later.value
    await talk.crashDuring(() => talk.ask(later, PROMPT))
    if (ever(talk).has({ to: 'c1' }))
      await reads(talk, { result }, 'n1 confirms a shard and an append, restarts', 'serve')
    await talk.ask(later, PROMPT)
    await reads(talk, { result }, 'n1 gets an append, restarts, gets it again', 'serve')
  }),
}

const keepsAShardThatReturns: Part = {
  rule: 'A shard may come back before its earlier handover is confirmed. That confirmation must not delete it.',
  test: conversation(async (talk) => {
    await leaves(talk, 1)
    const { request, message } = secondVersion(talk)
    await arrives(talk, message)
    const when = 'n1 gets a shard back, then the confirmation of its earlier handover'
    await talk.crashDuring(async () => {
      await received(talk, 1)
      await reads(talk, { result: request.value }, when, 'received')
    })
    await reads(talk, { result: request.value }, `${when}, restarts`, 'received')
  }),
}

/** Both shards leave, and their handovers are lost for some time. */
const handsBothOver = (silence: number, restarts: boolean): Part => ({
  rule: 'The old owner sends each handover until it is confirmed, however long that takes.',
  seeds: 1,
  test: conversation(async (talk) => {
    const open = new Set([0, 1])
    for (const shard of open) await move(talk, 1, shard)
    await talk.sleep(PROMPT)
    if (restarts) await talk.crashDuring(() => talk.sleep(1))
    await talk.sleep(silence)
    const confirm = ({ type, shard, version }: Sent) =>
      type === 'handover' && open.delete(shard) && { type: 'received', shard, version }
    if (!(await answering(talk, confirm, () => open.size === 0)))
      talk.broken(
        `both shards move, ${restarts ? 'n1 restarts, ' : ''}n2 is silent for ${silence / 1000} s, and n1 no longer sends shard ${[...open][0]}`,
        'move',
      )
  }, PATIENT),
})

const successors: Property[] = [
  {
    name: 'takes a shard over',
    points: 10,
    rule: 'The ids move with a shard, because a client may repeat its request to the new owner.',
    test: withAnyName(async (talk) => {
      const { request } = await comesBack(talk)
      await talk.ask(request, PROMPT)
      await reads(
        talk,
        { result: request.value },
        'n1 gets a shard, a client repeats an append that it contains',
        'handover',
      )
    }),
  },
  {
    name: 'ignores old handovers',
    points: 10,
    rule: 'A handover may arrive twice. One whose version is not above the known one is confirmed, and changes nothing.',
    test: withAnyName(async (talk) => {
      const { request, message } = await comesBack(talk)
      const later = append(talk)
      await talk.ask(later, PROMPT)
      await arrives(talk, message, ' again')
      await reads(
        talk,
        { result: request.value + later.value },
        'n1 gets a shard, an append, and the same shard again',
        'handover',
      )
      await leaves(talk, 3)
      await received(talk, 3)
      await arrives(talk, message, ' again')
      await reads(talk, REFUSED, 'n1 has passed a shard on, and gets its old handover again', 'handover')
    }),
  },
  {
    name: 'ignores old moves',
    points: 6,
    rule: 'The controller repeats its moves. Only one for the next version of an owned shard counts.',
    test: withAnyName(async (talk) => {
      const { request } = await comesBack(talk)
      await move(talk, 1)
      await reads(
        talk,
        { result: request.value },
        'n1 owns version 2 of a shard, and gets the move to version 1 again',
        'move',
      )
      await move(talk, 5)
      await reads(
        talk,
        { result: request.value },
        'n1 owns version 2 of a shard, gets the move to version 5',
        'move',
      )
      await leaves(talk, 3)
      await move(talk, 4)
      if (await ever(talk).first({ type: 'handover', version: 4 }))
        talk.broken('n1 has sent a shard away, gets the next move, and sends the shard a second time', 'move')
    }),
  },
  {
    name: 'remembers a new shard',
    points: 8,
    rule: 'A shard is on the disk before it is confirmed, because the old owner may then delete it. So is an append before it is answered.',
    test: [remembersAShard, remembersAnAppend, keepsAShardThatReturns],
  },
]

const handsOverAlone = (confirmed: number): Part =>
  large(
    'Each handover is repeated on its own, to its own receiver. One that is not confirmed does not hold up another.',
    async (talk) => {
      const receivers = ['n2', 'n3']
      for (const [shard, to] of receivers.entries())
        await talk.send('n3', { type: 'move', shard, version: 1, to })
      const repeats = async (shard: number, when: string, within: number) => {
        if (!(await fromNow(talk).first({ type: 'handover', shard, to: receivers[shard] }, within)))
          talk.broken(
            `both shards move, ${when}, and n1 does not send shard ${shard} to ${receivers[shard]} again`,
            'move',
          )
      }
      await talk.sleep(PROMPT)
      await repeats(confirmed, 'none is confirmed', RETRY)
      await talk.send(receivers[confirmed], { type: 'received', shard: confirmed, version: 1 })
      await talk.sleep(OUTAGE)
      await repeats(1 - confirmed, `only shard ${confirmed} is confirmed for 5 minutes`, AFTER_OUTAGE)
    },
  )

const comparesNumbers = large('Versions are compared as numbers, however large they are.', async (talk) => {
  await comesBack(talk)
  let known = 2
  const arrival = async (version: number, value: string) => {
    const message = { type: 'handover', shard: 0, version, contents: { values: { k: value }, done: [] } }
    if (!(await reaction(talk, 'n2', message, { type: 'received', version })))
      talk.broken(`n1 gets version ${version} of shard 0, and does not confirm it`, 'handover')
  }
  for (const [older, version] of STEPS.map(([lower, higher]) => [lower - 1, higher]))
    for (const next of [older, version]) {
      await leaves(talk, known + 1)
      await received(talk, known + 1)
      await arrival(next, `v${next}`)
      await arrival(known, 'old')
      await reads(
        talk,
        { result: `v${next}` },
        `n1 gets version ${next} of a shard, and version ${known} again`,
        'handover',
      )
      known = next
    }
})

const largeShard = large(
  'A shard keeps all its values and ids, however many they are, also after a restart. An empty text is a value, too.',
  async (talk) => {
    await leaves(talk, 1)
    await received(talk, 1)
    const requests = countdown(LARGE).map((n) => ({
      f: 'append',
      id: `r${n}`,
      shard: 0,
      key: KEYS[n] ?? `key ${n}`,
      value: TEXTS[n - 1] ?? `v${n}`,
    }))
    // Most appends were carried out by the earlier owner.
    const earlier = requests.slice(0, -50)
    const values = Object.fromEntries(earlier.map(({ key, value }) => [key, value]))
    const contents = { values, done: earlier.map(({ id }) => id) }
    await arrives(talk, { type: 'handover', shard: 0, version: 2, contents })
    const askAll = async (some: readonly object[]) => {
      for (const crowd of crowdsOf(some)) await Promise.all(crowd.map((request) => talk.ask(request, PROMPT)))
    }
    await askAll(requests.slice(-50))
    await talk.restarted()
    await askAll(requests)
    for (const { key, value } of requests.slice(-TEXTS.length)) {
      const answer = await talk.ask({ f: 'get', id: `read ${key}`, shard: 0, key }, PROMPT)
      if (answer?.result !== value)
        talk.broken(
          `a client appends ${shown(value)} to ${shown(key)}, repeats that, and n1 answers a read with ${shown(answer)}`,
          'serve',
        )
    }
    const sent = (await leaves(talk, 3)).contents
    const done = new Set(sent?.done)
    const lost = requests.find(({ id, key, value }) => !done.has(id) || sent.values?.[key] !== value)
    if (lost !== undefined)
      talk.broken(
        `a shard has ${LARGE} appends, n1 restarts, gets them again, and hands it over without exactly one ${lost.id}`,
        'move',
      )
  },
  { crash: seconds(3) },
)

const ignoresLateMessages: Part = {
  rule: 'A server keeps the version of a shard that it has passed on, also in a crash. Old handovers and moves may arrive at any time.',
  seeds: 1,
  test: conversation(async (talk) => {
    const { message } = await comesBack(talk)
    await leaves(talk, 3)
    await received(talk, 3)
    await talk.sleep(SETTLED)
    await talk.crashDuring(() => talk.sleep(1))
    await arrives(talk, message, ' again')
    await move(talk, 1)
    await reads(
      talk,
      REFUSED,
      'n1 passes a shard on, restarts, gets its old handover and move again',
      'handover',
    )
  }),
}

const SERVERS = ['n1', 'n2', 'n3']

/** Moves each shard every 400 ms, and repeats all moves. The two shards go round in opposite directions. */
class Controller {
  private ticks = 0

  constructor(
    private readonly env: Env,
    private readonly moves: number,
  ) {}

  start() {
    this.env.setTimer('moves', 200)
  }

  timeout() {
    const latest = Math.min(this.moves, ++this.ticks / 2)
    for (const shard of [0, 1]) {
      const owner = (version: number) => SERVERS[(version * (shard + 1)) % SERVERS.length]
      for (let version = 1; version <= latest; version++)
        this.env.send(owner(version - 1), { type: 'move', shard, version, to: owner(version) })
    }
    this.start()
  }
}

const withController = (server: ProcessFactory, moves: number) => ({
  count: 4,
  quorum: 4,
  process: (env: Env) => (env.id === 'n4' ? new Controller(env, moves) : createProcess(server, env)),
})

const dialect = {
  servers: SERVERS,
  onlyAppends: true,
  fields: (key: string) => ({ shard: Number(key.slice(1)) }),
}

const returns: Sometimes = {
  name: 'a shard that returns to its first owner',
  monitor: () => ({ sent: ({ body }) => body?.type === 'received' && body.version === 3 }),
}

const checks = [linearizable(kv()), recovers({ within: seconds(30) })]

const together: Property = {
  name: 'clients see one store',
  points: 20,
  rule: 'Each request takes effect once, while shards move, messages are lost and servers crash.',
  test: [
    ...SILENCES.flatMap((silence) => [handsBothOver(silence, false), handsBothOver(silence, true)]),
    ...[0, 1].map(handsOverAlone),
    comparesNumbers,
    largeShard,
    ignoresLateMessages,
    {
      seeds: 60,
      publicSeeds: true,
      test: (server) =>
        storm(
          {
            servers: withController(server, 9),
            clients: storeClients(dialect, 25),
            duration: seconds(4),
            checks,
          },
          ['n4'],
        ),
    },
    {
      seeds: 20,
      requires: returns.name,
      test: (server) =>
        scenario({
          name: 'moves',
          servers: withController(server, 6),
          clients: storeClients(dialect),
          faults: randomFaults,
          faultModel: allComeBack,
          duration: seconds(3),
          sometimes: [returns],
          checks,
        }),
    },
  ],
}

export default lab({
  name: 'shards',
  summary: 'shards move between servers while clients use them',
  file: 'shards.ts',
  solution: 'Server',
  messages: ['handover', 'received'],
  fields: {
    messages: {
      handover: ['shard', 'version', 'contents.values', 'contents.done'],
      received: ['shard', 'version'],
    },
    answers: () => [['result'], ['wrongServer']],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'the old owner', properties: owners },
    { name: 'the new owner', properties: successors },
    { name: 'all servers', properties: [together] },
  ],
})
