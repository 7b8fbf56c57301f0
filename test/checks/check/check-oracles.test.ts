// @module-tag long
import { expect, it } from 'vitest'
import * as domain from '../../../src/checks/check/domain/index.js'
import * as models from '../../../src/checks/check/models/index.js'
import * as weaker from '../../../src/checks/check/weaker/index.js'
import { DOMAIN_CHECK_NAMES } from '../../../src/tools/cli/check/judge-domain.js'
import { compareCheckers, rows } from './judges/compare.js'

const names = [...new Set(rows.map(({ name }) => name))]

// The long version is bench/check-differential.ts.
it.each(names)(
  'the %s checker agrees with an independent oracle on random histories',
  { timeout: 600_000 },
  (name) => {
    const own = rows.filter((row) => row.name === name)
    const [{ disagreement, violations, unknown, compared }] = compareCheckers(
      Math.ceil(Math.max(40, 600 / own.length)),
      1,
      own,
    )
    expect(disagreement).toBeUndefined()
    // Neither verdict may be rare, or agreement would mean little.
    expect(violations / compared).toBeGreaterThan(0.05)
    expect((violations + unknown) / compared).toBeLessThan(0.85)
  },
)

it('every built-in model and history checker has an independent oracle', () => {
  expect(names).toEqual(expect.arrayContaining([...models.modelNames, ...DOMAIN_CHECK_NAMES]))
  const covered = rows.flatMap(({ covers }) => covers)
  const others = Object.keys({ ...domain, ...models, ...weaker }).filter((name) => !covered.includes(name))
  // These judge notes, records on disks or a user's own rule, or only look up a model.
  expect(others.sort()).toEqual([
    'atMostOnce',
    'eachAnswer',
    'leadsToRecord',
    'modelByName',
    'modelNames',
    'recordedOnce',
  ])
})
