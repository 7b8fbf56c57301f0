import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { RaceFinding } from 'seedbed/races'
import { describe, expect, test } from 'vitest'
import { bugOf, readServices } from '../../bench/races/expected.mjs'
import { installations } from '../../servers/postgres/installed/installation.js'

const hasServer = [...installations.all()].length > 0
if (!hasServer) console.warn('skipped: the benchmark of races needs an installed PostgreSQL server')

describe('a finding counts for a bug', () => {
  const bugs = readServices().flatMap((service) => service.bugs)

  function bugName(id: string, routes: string[], more: object = {}): string | undefined {
    const requests = routes.map((route) => ({ route, user: 'user 1' }))
    const finding = { id, kind: 'data', summary: '', also: [], steps: [], requests, ...more }
    return bugOf(finding as unknown as RaceFinding, bugs)?.name
  }

  test('with its routes and one of its tables', () => {
    const [read, write] = ['GET /products/{id}', 'PUT /products/{productId}/price']
    expect(bugName('data in redis/product:*: …', [read, write])).toBe('stale-price')
    expect(bugName('data in redis/product:*: …', [write, write])).toBeUndefined()
    expect(bugName('data in db/products: …', [read, write])).toBeUndefined()
  })

  test('not on a longer route, and not as an interruption', () => {
    expect(bugName('data in db/products: …', ['POST /orders'])).toBe('oversold')
    expect(bugName('data in db/products: …', ['POST /orders/{id}/cancel'])).toBeUndefined()
    expect(bugName('partial in db/products: …', ['POST /orders'], { isInterrupted: true })).toBeUndefined()
  })

  test('with its symptom, which comes before tables', () => {
    const routes = ['POST /orders', 'POST /deliveries']
    const steps = [{ answer: 'ERROR: deadlock detected' }]
    expect(bugName('data in db/products: …', routes, { steps })).toBe('batch-deadlock')
    expect(bugName('data in db/products: …', ['POST /deliveries'])).toBeUndefined()
  })
})

test.skipIf(!hasServer)(
  'the quick part of the benchmark keeps its totals',
  { tags: ['long'], timeout: 600_000 },
  async () => {
    const { stdout } = await promisify(execFile)(process.execPath, ['bench/run.mjs', 'races', '--quick'])
    const totals = ['bugs found', 'patterns clean', 'findings in correct code'].map(
      (name) => new RegExp(`${name} +│ (.+?) +│`).exec(stdout)?.[1],
    )
    expect(totals, stdout).toEqual(['5 of 5', '5 of 5', '0'])
  },
)
