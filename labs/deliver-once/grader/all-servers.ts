import { at, callers, recovers, scenario, seconds, type Check, type ProcessFactory } from 'seedbed'
import type { Part, Property } from 'seedbed/lab'
import { betweenNodes } from '../../common/checks'
import { manyRestarts, Neighbour } from '../../common/clients'
import { allComeBack, randomFaults, storm } from '../../common/faults'
import {
  AFTER_OUTAGE,
  answeringAll,
  CROWD,
  crowdsOf,
  ENDLESS,
  large,
  LARGE,
  OUTAGE,
} from '../../common/large'
import {
  allAnswered,
  answerTo,
  asking,
  ever,
  fromNow,
  MANY,
  PROMPT,
  reaction,
  type Sent,
} from '../../common/talk'
import { countdown, shown, TEXTS } from '../../common/values'
import { FIRST, anyText, confirm, deliver, inboxIs, sendAndConfirm } from './messages'

/** Checks the inboxes at the end: each text that a client knows to be delivered is there once, and no text twice. */
const deliveredOnce: Check = {
  name: 'delivered-once',
  needsClients: true,
  monitor: ({ nodes }) => ({
    end({ history }) {
      const inbox = nodes.flatMap(({ process }) => (process?.inbox ?? []) as string[])
      for (const { input, outcome, output } of history) {
        const { text } = input as { text: string }
        const times = inbox.filter((one) => one === text).length
        const isDelivered = outcome === 'ok' && (output as { delivered?: boolean } | null)?.delivered === true
        if (times > 1 || (isDelivered && times === 0)) {
          const message = `the text "${text}" was ${isDelivered ? 'confirmed' : 'sent'}, and is in the inboxes ${times} times`
          return { verdict: 'fail', message }
        }
      }
      return { verdict: 'pass' }
    },
  }),
}

/** Each client asks the server beside it to send texts to the other one. */
const greetings = callers(Neighbour as never, {
  count: 2,
  requests: 12,
  request: ({ client, n }) => ({
    f: 'send',
    to: client === 'c1' ? 'n2' : 'n1',
    text: `greeting ${n} of ${client}`,
  }),
})

const both = (process: ProcessFactory) => ({
  servers: { count: 2, process, quorum: 2 },
  clients: greetings,
  duration: seconds(3),
  checks: [deliveredOnce, recovers({ within: seconds(30) })],
})

const stoppedClocks: Part = {
  rule: 'The clock of env.now() may stand still, so it cannot make ids different after a restart.',
  seeds: 3,
  publicSeeds: true,
  test: (server) =>
    scenario({
      name: 'stopped-clocks',
      ...both(server),
      faults: [
        at(0).fault('clock-freeze', { node: 'server' }),
        ...[700, 1400, 2100].map((time) => at(time).crash('n1', { restartAfter: 10 })),
      ],
      checks: [deliveredOnce],
      defaultChecks: false,
    }),
}

const differentIds: Check = betweenNodes({
  name: 'different-ids',
  monitor() {
    const firstOf = new Map<unknown, { from: string; text: string }>()
    return {
      sent({ from, body }) {
        if (body?.type !== 'deliver') return undefined
        const { id, text } = body
        const first = firstOf.get(id) ?? { from, text }
        firstOf.set(id, first)
        if (first.from !== from) return `${first.from} and ${from} both send a text with the id ${id}`
        return first.text !== text
          ? `${from} sends ${shown(first.text)} and ${shown(text)} with the same id ${id}`
          : undefined
      },
    }
  },
})

/** n1 sends texts to two servers, and gets texts from both. */
const threeServers: Part = {
  rule: 'A server may get texts from several others. Their ids must not be confused, so put the name of the sender into each id.',
  seeds: 1,
  publicSeeds: true,
  test: (process) =>
    scenario({
      name: 'three-servers',
      servers: { count: 3, process, quorum: 3 },
      clients: callers(Neighbour as never, {
        count: 3,
        requests: 6,
        request: ({ client, n }) => ({
          f: 'send',
          to: client === 'c1' ? `n${2 + (n % 2)}` : 'n1',
          text: `greeting ${n} of ${client}`,
        }),
      }),
      duration: seconds(3),
      schedules: false,
      checks: [deliveredOnce, differentIds],
      defaultChecks: false,
    }),
}

const numberedText = (n: number) => ({ f: 'send', to: 'n2', text: `text ${n}` })

/** n1 sends 110 texts, 40 after a restart, and 2 after each of 40 more restarts. Both numbers then have two digits in any base up to 36. */
const joinedNumbers: Part = {
  ...manyRestarts(230, numberedText, differentIds, (n) => n === 110 || (n >= 150 && n % 2 === 0)),
  rule: 'No id repeats, however many restarts and texts there are. If an id has two numbers, put a separator between them: 1 and 11 must differ from 11 and 1.',
}

const anyTexts = large(
  'A text may be empty, and may contain any characters. It arrives unchanged.',
  async (talk) => {
    for (const [i, text] of TEXTS.entries()) {
      if (!(await reaction(talk, 'n3', { type: 'ping', text }, { type: 'pong', to: 'n3', text })))
        talk.broken(`n1 does not answer a ping of n3 with the text ${shown(text)}`, 'ping')
      await deliver(talk, `n2-${i}`, text)
      await inboxIs(talk, TEXTS.slice(0, i + 1), `n2 sends the text ${shown(text)}`)
      await sendAndConfirm(talk, text)
      if (!ever(talk).has({ type: 'deliver', text }))
        talk.broken(`a client asks n1 to send ${shown(text)}, and n1 does not send this text`, 'serve')
    }
  },
)

const manyArrive = large(
  'The receiver keeps all texts and ids, however many they are, also after a restart. One id may be a part of another one.',
  async (talk) => {
    const messages = countdown(LARGE).map((n) => {
      const from = talk.others[n % 2]
      return { from, id: `${from}-${Math.floor(n / 2)}`, text: TEXTS[n] ?? `text ${n}` }
    })
    for (const when of ['', ', restarts', ', restarts, gets them again']) {
      if (when === ', restarts') await talk.restarted()
      else for (const { from, id, text } of messages) await talk.send(from, { type: 'deliver', id, text })
      await talk.sleep(PROMPT)
      const inbox = [await talk.ask({ f: 'read' }, PROMPT)].flat()
      const known = new Set(inbox)
      if (inbox.length !== LARGE || !messages.every(({ text }) => known.has(text)))
        talk.broken(
          `n1 gets ${LARGE} texts${when}, and does not have each once: its inbox has ${inbox.length}`,
          'deliver',
        )
    }
  },
  { crash: seconds(6) },
)

const manyLeave = large(
  'Each text gets an id of its own and its answer, however many texts there are.',
  async (talk) => {
    const texts = new Map<string, string>()
    const arrived = new Set<string>()
    const confirmation = ({ type, to, id, text }: Sent) => {
      if (type !== 'deliver') return undefined
      if ((texts.get(id) ?? text) !== text)
        talk.broken(`n1 sends ${texts.size} texts, and uses the id ${id} for another one`, 'serve')
      texts.set(id, text)
      arrived.add(`${to} ${text}`)
      return { type: 'delivered', id }
    }
    for (const crowd of crowdsOf(countdown(LARGE))) {
      const requests = crowd.map((n) => ({ f: 'send', to: talk.others[n % 2], text: `text ${n}` }))
      const asked = requests.map((request) => asking(talk, request, ENDLESS))
      await answeringAll(talk, confirmation, () => allAnswered(asked), CROWD * FIRST)
      const lost = requests.find(
        ({ to, text }, i) => asked[i].answer?.delivered !== true || !arrived.has(`${to} ${text}`),
      )
      if (lost !== undefined)
        talk.broken(
          `${CROWD} clients ask at once, and n1 does not deliver "${lost.text}" to ${lost.to} and answer`,
          'serve',
        )
    }
  },
)

const lateCopy = large(
  'The receiver remembers all ids, because a copy may arrive much later.',
  async (talk) => {
    const text = anyText(talk)
    await deliver(talk, 'n2-1', text)
    await talk.sleep(OUTAGE)
    await deliver(talk, 'n2-1', text, ' that arrives again')
    await inboxIs(talk, [text], 'the same message has arrived again after 5 minutes')
  },
)

const neverGivesUp = large(
  'A sender repeats its text until it is confirmed, however long that takes.',
  async (talk) => {
    const asked = asking(talk, { f: 'send', to: 'n2', text: anyText(talk) }, ENDLESS)
    await talk.sleep(OUTAGE)
    const again = await fromNow(talk).first({ type: 'deliver' }, AFTER_OUTAGE)
    if (again !== undefined) await confirm(talk, again.id)
    if (again === undefined || (await answerTo(talk, asked))?.delivered !== true)
      talk.broken('n2 is silent for 5 minutes, and n1 gives up its text or its client', 'serve')
  },
)

export const together: Property[] = [
  {
    name: 'all texts arrive once',
    points: 15,
    rule: 'Each text arrives exactly once, while messages are lost and servers crash.',
    shows: ({ inbox }) => `an inbox of ${inbox.length} texts`,
    test: [
      { seeds: 60, publicSeeds: true, test: (server) => storm(both(server)) },
      stoppedClocks,
      threeServers,
      anyTexts,
      manyArrive,
      manyLeave,
      manyRestarts(MANY, numberedText, deliveredOnce),
      joinedNumbers,
      lateCopy,
      neverGivesUp,
      {
        seeds: 20,
        requires: 'a client that was answered',
        test: (server) =>
          scenario({ name: 'texts', ...both(server), faults: randomFaults, faultModel: allComeBack }),
      },
    ],
  },
]
