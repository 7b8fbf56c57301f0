import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { mongodb } from 'seedbed/mongodb'
import { programs } from 'seedbed/node'
import { describeRaces, findRaces, visitorsOf } from 'seedbed/races'
import { findFlow, type FoundFlow } from '../../../src/services/races/flow/find-flow.js'

const folder = fileURLToPath(new URL('programs/club', import.meta.url))
const home = mkdtempSync(join(tmpdir(), 'flow-'))
const file = join(home, 'club.flow.http')
afterAll(() => rmSync(home, { recursive: true }))

function club(flow?: string, env = {}) {
  if (flow !== undefined) writeFileSync(file, flow)
  const servers = programs({
    club: { file: './programs/club/server.cjs', env: { CLUB: 'chess', ...env } },
    db: mongodb(),
  })
  return scenario({
    name: 'club',
    servers,
    ...(flow && { clients: visitorsOf(file) }),
    duration: 2000,
    checks: [],
  })
}
const blockOf = (text: string, route: string) =>
  text.split(/^(?=###)/m).find((one) => one.startsWith(`### ${route}\n`))!
const search = (flow: string, more = {}) =>
  findRaces(club(flow), { folder, only: ['votes'], pairs: 0, interrupt: false, ...more })
const LOST_VOTE = 'data in db/polls: POST /polls/{id}/votes twice by two users'

let first: FoundFlow, second: FoundFlow, edited: string
beforeAll(async () => {
  first = await findFlow(club(), { folder, file })
  const signUp = blockOf(first.text, 'POST /signup')
  edited = signUp.replace(/^# (?=POST|[a-z-]+:|\{)/gm, '').replace(/"phrase":[^}]*/, '"phrase":"open sesame"')
  second = await findFlow(club(first.text.replace(signUp, edited)), { folder })
})

it('sends a variable as the key, and names the condition that refuses the sign-up', () => {
  expect(first.written).toEqual([])
  expect(first.untested[0]).toMatchObject({
    route: 'POST /signup',
    why: expect.stringMatching(/!== PHRASE.*server\.cjs:15: 400/),
  })
  expect(first.text.split('\n')[first.untested[0].line! - 1]).toBe('# POST http://club:3000/signup')
  expect(edited).toContain('\nx-club: chess\n')
})

it('does not save a redirection to the login as a success', async () => {
  const { text, untested } = await findFlow(club(undefined, { HAS_PAGES: '1' }), {
    folder,
    file: join(home, 'pages.flow.http'),
  })
  expect(blockOf(text, 'POST /polls')).toMatch(/nobody is logged in[^]*^# POST/m)
  expect(untested[0].route).toBe('POST /signup')
})

it('keeps one corrected request, and finds the others from it', () => {
  expect(second.text).toContain(edited)
  expect(second.written).toEqual(['POST /polls', 'POST /polls/{id}/votes'])
  expect(blockOf(second.text, 'POST /polls')).toMatch(
    /^x-member: \{\{login\.response\.body\.\$\.token\}\}$[^]*"answers":\[\{"label"/m,
  )
})

it('shows the exception that a handler hides, with its line and the unset variable', () => {
  expect(second.untested).toMatchObject([
    {
      why: expect.stringMatching(/server\.cjs:\d+ throws "TypeError.*EXPORT_FOLDER is not set/),
      remedy: { line: "EXPORT_FOLDER: 'VALUE'," },
    },
  ])
})

it('changes no edited comment, and adds no request twice', async () => {
  const mine = second.text.replace('/exports\n#', '/exports\n# Later.\n#')
  expect(await findFlow(club(mine), { folder })).toMatchObject({ text: mine, isLonger: false })
})

it('races only the saved requests, whatever their line ends, with a vote that counts', async () => {
  const { findings, counts, routes } = await search(`\uFEFF${second.text.replaceAll('\n', '\r\n')}`)
  expect(findings.map(({ id }) => id)).toEqual([LOST_VOTE])
  expect(counts.requests).toBe(second.text.match(/^POST /gm)!.length)
  expect(routes.find(({ route }) => route === 'POST /exports')!.reason).toMatch(
    /commented out in .*EXPORT_FOLDER/,
  )
})

it('searches for a route that the flow lacks, and lists the branches that a pass has not run', async () => {
  const result = await search(second.text.replace(blockOf(second.text, 'POST /polls/{id}/votes'), ''), {
    accepted: [LOST_VOTE],
  })
  expect(result).toMatchObject({ verdict: 'pass', findings: [{ id: LOST_VOTE }] })
  const codes = result.branchesNotRun!.map(({ code }) => code).join()
  expect(codes).toContain('length > 1000')
  expect(codes).not.toContain('voters.includes')
  expect(describeRaces(result)).toMatch(/never ran +\S+server\.cjs:\d+/)
})

it('gives each visitor its own accounts and polls', async () => {
  const { history, digest } = await run(club(second.text), { seed: 1 })
  const statuses = history.flatMap(({ outcome, output }) =>
    outcome === 'ok' ? (output as { status: number }).status : [],
  )
  expect(statuses.length).toBeGreaterThan(20)
  expect(new Set(statuses)).toEqual(new Set([201]))
  expect((await run(club(second.text), { seed: 1 })).digest).toBe(digest)
})

it('lets a crowd repeat the requests of the visitors, without signing up', async () => {
  const asks = (client: string, at: number, choice: string) => ({ client, at, input: { choice } })
  const all = [...[100, 400, 700, 1000].map((at) => asks('c1', at, 'a')), asks('c4', 1800, 'a')]
  const plan = { faults: [], crowd: 1, operations: all.map((one, i) => ({ ...one, id: i + 1 })) }
  const { history } = await run(club(second.text), { seed: 1, plan })
  expect(history.find(({ process }) => process === 'c4')!.output).toEqual({
    status: 201,
    body: expect.stringContaining('"id"'),
  })
})

it.each([
  ['GET http://club:3000/\n###\nPOST /a\nno header', 'line 4: expected a header'],
  ['POST /a', 'expected a request such as POST http://api:3000/orders'],
])('refuses the flow %j', (flow, error) => expect(() => club(flow)).toThrow(error))
