import type { RaceFinding } from 'seedbed/races'
import { describe, expect, test } from 'vitest'
import { bugOf, readServices } from '../../bench/races/expected.mjs'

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
