import type { HttpRequest } from '../../../../src/services/requests/source.js'
import type { RaceFinding, RaceOutcome, RaceRow, RacesResult } from '../../../../src/services/races/result.js'

export function request(route: string, more: Partial<HttpRequest> = {}): HttpRequest {
  const [method, path] = route.split(' ')
  return { route, method, url: `http://api:3000${path}`, headers: {}, ...more }
}

export function outcome(
  label: string,
  statuses: readonly number[],
  rows: readonly RaceRow[] = [],
): RaceOutcome {
  return {
    label,
    answers: statuses.map((status) => ({ status, text: status < 400 ? 'booked' : 'sold out' })),
    rows,
  }
}

const show = (free: number): RaceRow[] => [
  {
    table: 'db/shows',
    change: 'changed',
    row: { name: 'hamlet', free, about: 'A long text. '.repeat(9) },
    before: { free: 1 },
    differs: true,
  },
]
const booking = request('POST /shows/hamlet/bookings')
const select = {
  server: 'db',
  text: "SELECT free FROM shows WHERE name = 'hamlet'",
  answer: 'free: 1',
  place: ['examples/races/seats.js:10'],
}
const update = {
  server: 'db',
  text: "UPDATE shows SET free = free - 1 WHERE name = 'hamlet'",
  answer: 'UPDATE 1',
  place: ['examples/races/seats.js:12'],
}

/** The double booking of `examples/races/seats.js`. */
export const seats: RaceFinding = {
  id: 'data in db/shows: POST /shows/hamlet/bookings twice',
  kind: 'data',
  summary: 'Two requests leave rows that no serial order leaves.',
  isAccepted: false,
  isInterrupted: false,
  requests: [booking, booking],
  steps: [
    { by: 0, ...select },
    { by: 1, ...select },
    { by: 1, ...update },
    { by: 0, ...update, isDecisive: true },
  ],
  outcome: outcome('at the same time', [201, 201], show(-1)),
  serial: [outcome('A, then B', [201, 409], show(0)), outcome('B, then A', [409, 201], show(0))],
  also: [],
  script: { setUp: [], requests: [booking, booking], reads: [] },
}

export function resultOf(findings: readonly RaceFinding[], more: Partial<RacesResult> = {}): RacesResult {
  return {
    scenario: 'seats',
    verdict: findings.some(({ isAccepted }) => !isAccepted) ? 'fail' : 'pass',
    undecided: [],
    share: { raced: 1, writing: 1, notRaced: [], signUpAndLogin: [], isSelection: false },
    servers: { db: 'PostgreSQL 17.2' },
    findings,
    minor: [],
    unusedAccepted: [],
    sources: ['openapi.yaml'],
    routes: [{ route: booking.route, state: 'raced' }],
    counts: { requests: 1, pairs: 1, skippedPairs: 0, concurrent: 2, interrupted: 4 },
    notes: [],
    ...more,
  }
}

/** Text that means something in HTML, XML, JavaScript, a terminal or the log of a CI job. */
export const ODD =
  '"\'</script><b>]]>&${process.exit(9)}`*/\\\n::error::\u001b[31m\r\u2028\u0000\uffff\ud800$&'

/** Returns a result that has this text wherever a service or a document can put text. */
export function resultWith(text: string): RacesResult {
  const sent = request('POST /items', { route: `POST /${text}`, body: text, user: text })
  const rows = (value: string): RaceRow[] => [
    { table: text, change: 'added', row: { [text]: value }, differs: true },
  ]
  const answers = [201, 500].map((status) => ({ status, text }))
  const finding: RaceFinding = {
    ...seats,
    id: text,
    summary: text,
    requests: [sent, { ...sent, url: sent.url + text }],
    steps: [0, 1].map((by) => ({
      by,
      server: text + by,
      text,
      answer: text,
      place: [text],
      isDecisive: by === 1,
    })),
    outcome: { label: text, answers, rows: rows(text) },
    serial: [{ label: text, answers: answers.toReversed(), rows: rows('other') }],
    breaks: { route: text, status: 500, text },
    death: { node: text, reason: text, output: [text] },
    also: [text],
    script: { setUp: [], requests: [sent, sent], reads: [] },
  }
  return resultOf([finding, { ...finding, id: `${text}2`, isAccepted: true }], {
    scenario: text,
    unusedAccepted: [text],
    sources: [text],
    undecided: [text],
    servers: { [text]: text },
    notes: [text],
    routes: [
      { route: sent.route, state: 'raced' },
      { route: text, state: 'failed', answer: { status: 400, text } },
    ],
  })
}
