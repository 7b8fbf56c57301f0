import { describe, expect, it } from 'vitest'
import { run, scenario, seconds, type Check } from 'seedbed'
import {
  deliversEveryMail,
  deliversNoMailTwice,
  type Mail,
  mailbox,
  type MailboxOptions,
  mailsIn,
} from 'seedbed/mail'
import { client, programs, stub, visitors } from 'seedbed/node'
import { campaign } from 'seedbed/search'
import { neverReached } from '../../../src/runs/search/campaign-result.js'
import receipts from '../../../examples/receipts/receipts.scenario.js'

/** The options of a connection, and a mail. */
type Sent = readonly [options: object, mail: object]

interface Result {
  readonly answers: readonly unknown[]
  readonly mails: readonly Mail[]
  readonly violations: readonly string[]
}

/** Sends a mail each second, and returns the answers, the received mails and the violations of these checks. */
async function sent(
  mails: readonly Sent[],
  options: MailboxOptions = {},
  checks: readonly Check[] = [],
): Promise<Result> {
  let received: readonly Mail[] = []
  const reads: Check = {
    name: 'reads-mails',
    monitor: (view) => ({
      end() {
        received = mailsIn(view)
        return { verdict: 'pass' }
      },
    }),
  }
  const sends = scenario({
    name: 'sends',
    servers: programs({
      mail: mailbox(options),
      program: '../../../test/hosting/node/programs/sends-mails.cjs',
    }),
    clients: {
      count: 1,
      process: client(async (given: Sent | null) => {
        if (given === null) return null
        const reply = await fetch('http://program/', { method: 'POST', body: JSON.stringify(given) })
        return reply.json()
      }),
      workload: {
        draw: () => mails.map((input, i) => ({ at: 1000 * (i + 1), input })),
        probe: () => null,
      },
    },
    duration: seconds(mails.length + 2),
    defaultChecks: false,
    checks: [reads, ...checks],
  })
  const { history, violations } = await run(sends, { seed: 1 })
  return {
    answers: history.slice(0, mails.length).map(({ output }) => output),
    mails: received,
    violations: violations.map(({ message }) => message),
  }
}

const mail = { from: 'shop@example.com', to: 'ann@example.com', subject: 'Hello', text: 'Hi' }
const accepted = { accepted: ['ann@example.com'], rejected: [] }

describe('mailbox', () => {
  it('reads addresses, subjects, texts and HTML', async () => {
    const text = '.Grüße an alle\n.\n'.repeat(10)
    const full = {
      from: 'Shop <shop@example.com>',
      to: ['ann@example.com'],
      bcc: 'bob@example.com',
      subject: 'Größe 42 ist wieder da, und viele andere Größen auch: schauen Sie vorbei!',
      text,
      html: '<b>Grüße</b>',
      attachments: [{ filename: 'a.txt', content: 'not shown' }],
      headers: { 'X-Order': '7' },
    }
    const auth = { user: 'shop', pass: 'any' }
    const { answers, mails } = await sent([
      [{ port: 25, auth }, full],
      [{ auth: { ...auth, method: 'LOGIN' } }, mail],
    ])
    expect(answers).toEqual([{ accepted: ['ann@example.com', 'bob@example.com'], rejected: [] }, accepted])
    const { from, subject, html } = { from: 'shop@example.com', subject: full.subject, html: full.html }
    expect(mails).toMatchObject([
      { from, to: 'ann@example.com', subject, html, headers: { 'x-order': '7' } },
      { from, to: 'bob@example.com', subject, html },
      { from, to: 'ann@example.com', subject: 'Hello', text: 'Hi', html: '' },
    ])
    expect(`${mails[0].text}\n`).toBe(text)
  })

  it('takes mails of a client with an empty user only if it offers no login', async () => {
    const empty: Sent[] = [[{ auth: { user: '', pass: '' } }, mail]]
    expect((await sent(empty)).mails).toHaveLength(0)
    expect((await sent(empty, { auth: false })).mails).toHaveLength(1)
  })

  it('delivers mails with the same Message-ID once, unless this is switched off', async () => {
    const same = { ...mail, messageId: '<1@shop>' }
    const twice = [
      [{}, same],
      [{}, { ...same, to: 'ann@example.com, bob@example.com' }],
    ] as const
    expect((await sent(twice)).mails.map(({ to }) => to)).toEqual(['ann@example.com', 'bob@example.com'])
    expect((await sent(twice, { duplicatesuppression: false })).mails).toHaveLength(3)
  })

  it('rejects new senders for a while with greylisting', async () => {
    const tries = [
      [{}, mail],
      [{}, mail],
      [{}, mail],
    ] as const
    const { answers, mails } = await sent(tries, { greylisting: 1500 })
    expect(answers).toEqual([{ failed: 451 }, { failed: 451 }, accepted])
    expect(mails).toHaveLength(1)
  })
})

describe('checks of mails', () => {
  it('report a mail that arrives twice, and one that never arrives', async () => {
    const checks = (subject: string) => [
      deliversNoMailTwice(),
      deliversEveryMail(({ input }) => (input === null ? undefined : subject), { key: (one) => one.subject }),
    ]
    expect((await sent([[{}, mail]], {}, checks('Hello'))).violations).toEqual([])
    const { violations } = await sent(
      [
        [{}, mail],
        [{}, mail],
      ],
      {},
      checks('Bye'),
    )
    expect(violations).toEqual([
      expect.stringMatching(/^ann@example.com received "Hello" twice, with the Message-IDs <.*> and <.*>$/),
      'Bye was confirmed, but no mailbox has received it',
    ])
  })

  /** A shop that answers with this status and sends no mail. */
  const silentShop = (status: number, check: Check) =>
    scenario({
      name: 'silent',
      servers: programs({ shop: stub({ 'GET /': { status } }), mail: mailbox() }),
      clients: visitors(['http://shop/'], { count: 1, requests: 1, mustSucceed: false }),
      duration: 500,
      checks: [check],
    })

  it('take a success for a confirmation, but not an error', async () => {
    const check = deliversEveryMail(() => 'ann@example.com: Hello')
    expect((await run(silentShop(200, check), { seed: 1 })).verdict).toBe('fail')
    expect(await run(silentShop(503, check), { seed: 1 })).toMatchObject({
      violations: [],
      reached: ['a client that was answered'],
    })
  })

  it('leave a campaign without mails undecided, however small it is', async () => {
    const result = await campaign(silentShop(200, deliversNoMailTwice()), { seeds: 1 })
    expect(neverReached(result)).toEqual(['a mail that delivers-no-mail-twice can judge'])
  })
})

it('finds a service that sends a mail again, and passes if both have the same Message-ID', async () => {
  const { violations } = await run(receipts, { seed: 10 })
  expect(violations.map(({ check }) => check)).toEqual(['delivers-no-mail-twice'])
  expect((await run(receipts, { seed: 10, parameters: { stable: true } })).violations).toEqual([])
})
