import { join } from 'node:path'
import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { postgres } from 'seedbed/postgres'
import { findRaces } from 'seedbed/races'
import { findFlow, type FoundFlow } from '../../../src/services/races/flow/find-flow.js'
import { beforeAll, expect, it } from 'vitest'
import { fieldsReadIn } from '../../../src/services/requests/running/inputs.js'
import { folderWith } from '../requests/fake-service.js'

const schema = `create table people (id serial primary key, email text unique, password text);
create table shelves (id serial primary key, label text, open boolean);
create table duties (id serial primary key, wer int not null references people, wo int not null references shelves);
create table moves (id serial primary key, a int not null references shelves, b int not null references shelves)`

function flowIn(folder: string, others = {}) {
  const servers = programs({ api: join(folder, 'server.cjs'), ...others })
  return findFlow(scenario({ name: 'kiosk', servers, duration: 1000, checks: [] }), { folder })
}

let flow: FoundFlow
beforeAll(async () => {
  flow = await flowIn(join(import.meta.dirname, 'programs/kiosk'), { db: postgres({ schema }) })
}, 300_000)

it('reaches all routes behind a login with wrapped fields, and edits no row', () => {
  expect(flow.untested).toEqual([])
  expect(flow.written).toHaveLength(5)
  expect(flow.text).not.toContain('EDIT')
})

it('names two different rows in a transfer', () => {
  const { fromShelfId, toShelfId } = JSON.parse(
    flow.successes.find(({ route }) => route === 'POST /moves')!.body!,
  )
  expect(String(fromShelfId)).not.toBe(String(toShelfId))
})

it('takes an id that its answer lacks from the list, which campaigns can read too', () => {
  expect(flow.text).toMatch(/shelves\/open\/\{\{shelves\d*\.response\.body\.\$\[0\]\.id\}\}/)
})

it('takes only the body of a request for one', () => {
  expect(fieldsReadIn('ctx.invalid.body.msg; ctx.request.body.a; r.body.b')).toEqual(['a', 'b'])
})

it('says that the routes of an unknown router are guessed, and finds their methods', async () => {
  const server = `const routes = [['POST', '/notes'], ['DELETE', '/notes/{id}']]
require('node:http').createServer(({ method, url }, response) => {
  const isKnown = routes.some(([own, path]) => own === method && path === url.replace(/(?<=notes.).+/, '{id}'))
  response.writeHead(isKnown ? 201 : 404).end()
}).listen(3000)`
  const { notes, successes } = await flowIn(folderWith({ 'server.cjs': server }))
  expect(successes.map(({ route }) => route)).toEqual(['POST /notes', 'DELETE /notes/{id}'])
  expect(notes).toContainEqual(expect.stringContaining('the routes are guessed'))
})

it('does not take a slow request that it has held for one without an answer', async () => {
  const servers = programs({
    api: './programs/slow.cjs',
    db: postgres({ schema: 'create table visits (n int); insert into visits values (0)' }),
  })
  const requests = join(folderWith({ 'a.http': 'POST /visits' }), 'a.http')
  const result = await findRaces(scenario({ name: 'slow', servers, duration: 1000, checks: [] }), {
    requests,
    interrupt: false,
  })
  expect([result.verdict, result.findings, result.notes]).toEqual(['pass', [], []])
}, 300_000)
