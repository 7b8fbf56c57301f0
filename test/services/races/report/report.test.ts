import stringWidth from 'string-width'
import { describe, expect, it } from 'vitest'
import { compared } from '../../../../src/services/races/report/compared.js'
import { racesPage } from '../../../../src/services/races/report/html.js'
import { racesJunit } from '../../../../src/services/races/report/junit.js'
import { statementOf } from '../../../../src/services/races/report/parts.js'
import { describeRaces } from '../../../../src/services/races/report/text.js'
import type { RaceRow, RaceStep } from '../../../../src/services/races/result.js'
import { ODD, outcome, request, resultOf, resultWith, seats } from './results.js'

const CONTROL = /(?!\n)[\p{Cc}\p{Cs}\u2028\uffff]/u
const tagsOf = (text: string): string[] => text.match(/<\/?[\w!?]+/g)!

describe('the text', () => {
  it('shows the statements, the code and the rows of a race', () => {
    expect(describeRaces(resultOf([seats]))).toMatchInlineSnapshot(`
      "1. wrong data: Two requests leave rows that no serial order leaves.

        A           POST /shows/hamlet/bookings
        B           the same request

          A ───────────────────────────────────────────    B ───────────────────────────────────────────
          SELECT free FROM shows WHERE name = 'hamlet'
          → free: 1
                                                           SELECT free FROM shows WHERE name = 'hamlet'
                                                           → free: 1
                                                           UPDATE shows SET free = free - 1 WHERE name =
                                                           'hamlet'
                                                           → UPDATE 1
        ▶ UPDATE shows SET free = free - 1 WHERE name =
          'hamlet'
          → UPDATE 1

        code        examples/races/seats.js:12
                      10 │ const { rows } = await db.query('SELECT free FROM shows WHERE name = $1', [sh…
                      11 │ if (rows[0].free < 1) return false
                    ▶ 12 │ await db.query('UPDATE shows SET free = free - 1 WHERE name = $1', [show])
                      13 │ return true

                       at the same time ─────────  A, then B ────────────────  B, then A ────────────────
          answer to A  201 booked                  201 booked                  409 sold out
        ≠ answer to B  201 booked                  409 sold out                201 booked
          db/shows     changed                     changed                     changed
            name       hamlet                      hamlet                      hamlet
        ≠   free       1 → -1                      1 → 0                       1 → 0

        id          data in db/shows: POST /shows/hamlet/bookings twice

      seats · failed · 1 finding · 1 of 1 writing route raced · PostgreSQL 17.2

        routes      1 of 1 reached, 1 raced; from openapi.yaml
        trials      2 concurrent, 4 interrupted
        limits      The search cannot see bugs that also occur when requests run one after the other, or
                    bugs in routes that did not succeed."
    `)
  })

  it('keeps the outdated read and the decisive statement of a long trace', () => {
    const others = Array.from({ length: 200 }, (_, n): RaceStep => ({
      by: 1,
      server: 'db',
      text: `SELECT ${n}`,
      place: [],
    }))
    const steps = [seats.steps[0], ...others, seats.steps[3], ...others]
    const text = describeRaces(resultOf([{ ...seats, steps }]))
    expect(text).toMatch(
      /SELECT free[^]*… 19\d more statements[^]*SELECT 199\n +▶ UPDATE[^]*… 19\d more statements/,
    )
    expect(text.split('\n').length).toBeLessThan(60)
  })

  it('shortens the SQL of libraries, but not its values', () => {
    const columns = ['id', 'email', 'username', 'password', 'bio', 'image', 'createdAt']
      .map((name) => `"U"."${name}"`)
      .join(',')
    const text = `SELECT ${columns} FROM "Users" AS "U" WHERE "U"."bio" = '"a"."b",''0'' x';`
    expect(statementOf({ ...seats.steps[0], text }, seats)).toBe(
      `SELECT … FROM Users WHERE bio = '"a"."b",''0'' x'`,
    )
  })

  it('shortens tokens and ids in statements', () => {
    const text = `find tokens {"token":"eyJ${'a.'.repeat(40)}ending","user":"70dbd883ebf1a003e802d375"}`
    expect(statementOf({ ...seats.steps[0], text }, seats)).toBe(
      'find tokens {"token":"eyJ…ending","user":"70d…02d375"}',
    )
  })

  it('counts minor and accepted findings, and names what was not tested', () => {
    const routes = [
      { route: 'POST /a', state: 'raced' },
      { route: 'GET /a', state: 'reads' },
      {
        route: 'PUT /admin',
        state: 'failed',
        answer: { status: 403, text: '<!DOCTYPE html><title>Error</title><body><pre>admins\nonly</pre>' },
      },
    ] as const
    const minor = [
      { ...seats, kind: 'refused' },
      { ...seats, kind: 'refused' },
    ] as const
    const text = describeRaces(resultOf([{ ...seats, isAccepted: true }], { routes, minor }))
    expect(text).toMatch(/^seats · passed · no new findings/)
    for (const part of [
      '2 × needless refusal; --all',
      'accepted    1 finding',
      '2 of 3 reached, 1 raced',
      'not tested  PUT /admin: 403 admins only',
    ])
      expect(text).toContain(part)
  })

  it.each(['x'.repeat(900), '漢字 '.repeat(200), ODD.repeat(5)])(
    'fits 100 columns, except for ids and the verdict',
    (long) => {
      const lines = describeRaces(resultWith(long)).split('\n')
      expect(lines.filter((line) => stringWidth(line) > 100 && !/^ +id | · failed · /.test(line))).toEqual([])
    },
  )
})

describe('the comparison of rows', () => {
  const row = (fields: object, differs: boolean, more: Partial<RaceRow> = {}): RaceRow => ({
    table: 'db/t',
    change: 'added',
    row: { ...fields },
    differs,
    ...more,
  })
  const linesOf = (own: RaceRow[], correct: RaceRow[]): string[] =>
    compared({
      ...seats,
      requests: [],
      outcome: outcome('race', [], own),
      serial: [outcome('serial', [], correct)],
    }).lines.map(({ name, cells, differs }) => `${differs ? '≠ ' : ''}${[name, ...cells].join('|')}`)

  it('shows a second row that no serial order has beside the first', () => {
    const account = { id: '<new t>', email: 'a@b.c' }
    expect(linesOf([row(account, false), row(account, true)], [row(account, false)])).toEqual([
      'db/t|added|added',
      'email|a@b.c|a@b.c',
      '≠ db/t|added|–',
      'email|a@b.c|',
    ])
  })

  it('marks a field within a document', () => {
    const cart = (count: number): RaceRow =>
      row({ _id: 1, items: [{ count }] }, true, { change: 'changed', before: { items: [{ count: 1 }] } })
    expect(linesOf([cart(8)], [cart(5)])).toEqual([
      'db/t|changed|changed',
      '_id|1|1',
      '≠ items.0.count|1 → 8|1 → 5',
    ])
  })

  it('does not take different rows for versions of one', () => {
    const removed = (id: number): RaceRow => row({ id }, true, { change: 'removed' })
    expect(linesOf([removed(1)], [removed(2)])).toEqual([
      '≠ db/t|removed|–',
      'id|1|',
      '≠ db/t|–|removed',
      'id||2',
    ])
  })

  it('shows the part in which long values differ', () => {
    const [, field] = linesOf(
      [row({ text: `${'x'.repeat(300)}one` }, true)],
      [row({ text: `${'x'.repeat(300)}two` }, true)],
    )
    expect(field).toBe('≠ text|…xxxxxxxxone|…xxxxxxxxtwo')
  })
})

describe('JUnit XML', () => {
  it('has a case for each route that writes or was not tested', () => {
    const accepted = { ...seats, id: 'known', isAccepted: true, requests: [request('PUT /b')] }
    const routes = [
      ...[seats.requests[0].route, 'PUT /b', 'PUT /c'].map((route) => ({ route, state: 'raced' }) as const),
      { route: 'GET /d', state: 'reads' },
      { route: 'PUT /e', state: 'failed', answer: { status: 401, text: 'log in' } },
    ] as const
    const xml = racesJunit(resultOf([seats, accepted], { routes }))
    expect(xml).toContain('tests="4" failures="1" errors="0" skipped="2"')
    expect(xml).toMatch(/bookings"><failure message="Two requests[^]*seats\.js:12[^]*<\/failure>/)
    expect(xml).toContain('name="PUT /b"><skipped message="accepted: known">')
    expect(xml).toContain('name="PUT /c"/>')
    expect(xml).toContain('name="PUT /e"><skipped message="not tested: 401 log in">')
  })

  it('does not look passed if the search is undecided', () => {
    expect(
      racesJunit(
        resultOf([], { verdict: 'undecided', undecided: ['no request that writes was tested'], routes: [] }),
      ),
    ).toContain('<error message="no request that writes')
  })
})

describe('text of a service', () => {
  it('controls neither a terminal nor the log of a CI job', () => {
    const text = describeRaces(resultWith(ODD))
    expect(text).toContain(String.raw`\u001b[31m`)
    expect(text).not.toMatch(CONTROL)
    expect(text).not.toMatch(/^\s*::/m)
  })

  it.each([racesPage, racesJunit])('adds no markup: %o', (format) => {
    const text = format(resultWith(ODD))
    expect(text).toContain('&quot;&#39;&lt;/script&gt;&lt;b&gt;]]&gt;&amp;${process.exit(9)}')
    expect(tagsOf(text)).toEqual(tagsOf(format(resultWith('plain'))))
    expect(text).not.toMatch(CONTROL)
    expect(text).not.toMatch(/&(?!amp;|lt;|gt;|quot;|#39;)/)
  })
})

it('marks the decisive statement, its line and the differing field on the page', () => {
  const html = racesPage(resultOf([seats]))
  expect(html).toMatch(/class="decisive" data-who="A"><code title="[^"]*">UPDATE shows/)
  expect(html).toMatch(/<mark><i> +12 +<\/i> *await db\.query\(&#39;UPDATE/)
  expect(html).toContain('<td>≠ free</td><td class="own">1 → -1</td><td>1 → 0</td>')
})

describe('a wide row', () => {
  const equal = Object.fromEntries(
    ['state', 'method', 'reason', 'by', 'currency', 'note'].map((name) => [name, 'x']),
  )
  const refund = (amount: number): RaceRow[] => [
    { table: 'db/refunds', change: 'added', row: { ...equal, paymentId: 3, amount }, differs: true },
  ]
  const fieldsOf = (serial: readonly RaceRow[]): string[] =>
    compared({
      ...seats,
      outcome: outcome('', [200, 200], refund(1200)),
      serial: [outcome('', [200, 409], serial)],
    })
      .lines.filter(({ kind }) => kind === 'field')
      .map(({ name }) => name)

  it('shows its amount if no serial order has it', () => expect(fieldsOf([])).toContain('amount'))

  it('begins with the columns that differ', () => expect(fieldsOf(refund(600))[0]).toBe('amount'))
})
