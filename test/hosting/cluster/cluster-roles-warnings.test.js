import { expect, it } from 'vitest'
import { always, ensure, scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster } from 'seedbed/node'
import { examineChecks } from '../../../src/runs/search/probes/examine/examine-checks.js'

it.each([
  ['view.errors', ({ view }) => !view.errors, false],
  ['view.erors', ({ view }) => !view.erors, true],
  ['exports.errors', ({ exports }) => !exports.errors, true],
])(
  'in a cluster with several roles, a check that reads %s gets a warning only if no role has that field',
  async (_, holds, warns) => {
    const beside = cluster(() => ({}), { names: ['storage'] })
    const servers = cluster(() => ({ worker: { errors: 0 } }), {
      names: ['w1'],
      beside,
      view: ({ worker }) => ({ ...worker }),
    })
    const checks = [ensure('c', (all) => Object.values(all).every(holds))]
    const { unknownFields, misplacedFields } = await examineChecks(
      scenario({ name: 'roles', servers, duration: 50, checks }),
      {},
    )
    expect(unknownFields.length + misplacedFields.length > 0).toBe(warns)
  },
)

class Elected {
  leads = false
  error = undefined
  hasConflict = false
  constructor() {
    setTimeout(() => Object.assign(this, { leads: true, phase2: true }), 10)
  }
  get isLeader() {
    return this.leads
  }
  hasLease() {
    return this.leads
  }
}

const judge = (check, view) => {
  const servers = cluster(() => new Elected(), { names: ['n1', 'n2'], view })
  return judgeCampaign(scenario({ name: 'elected', servers, duration: 50, checks: [check] }), { seeds: 1 })
}
const renamed = ({ leads, error }) => ({ active: leads, ...(error && { error }) })

it.each([
  ['view.leads', ensure('c', ({ n1 }) => !n1.leads)],
  ['view.phase2', ensure('c', ({ n1 }) => !n1.phase2)],
  ['view.isLeader', ensure('c', ({ n1 }) => !n1.isLeader)],
  ['view.hasLease', ensure('c', ({ n1 }) => !n1.hasLease?.())],
  ['process.view.leads', always('c', ({ nodes }) => !nodes.some((node) => node.leads))],
  ['view.active', ensure('c', ({ n1 }) => !n1.active), renamed],
  ['exports.leads', ensure('c', ({ n1 }) => !n1.leads), renamed],
])(
  'a check that misses "%s" of a member makes the campaign undecided (case %#)',
  async (path, check, view) => {
    expect(await judge(check, view)).toMatchObject({
      verdict: 'undecided',
      reasons: [{ kind: 'unknown-field', message: expect.stringContaining(`Read "${path}" instead`) }],
      warnings: [],
    })
  },
)

it.each([
  ['also reads the field in the view', ({ n1 }) => (n1.leads ?? n1.view.leads) !== 'both'],
  ['also calls the method of the view', ({ n1 }) => (n1.hasLease?.() ?? n1.view.hasLease()) !== 'both'],
  ['reads a field that is never set', ({ n1 }) => !n1.view.broken],
  ['reads a field that the view omits while it has no value', ({ n1 }) => !n1.view?.error, renamed],
])('a check that %s passes', async (_, holds, view) => {
  expect((await judge(ensure('c', holds), view)).verdict).toBe('pass')
})

it.each([
  ['view.active', ({ n1 }) => !n1.exports.active],
  ['exports.leads', ({ n1 }) => !n1.view?.leads],
  ['exports.isLeader', ({ n1 }) => !n1.view?.isLeader],
])(
  'a check that misses "%s" in the other state only gets a warning: a bug may add it',
  async (path, holds) => {
    expect(await judge(ensure('c', holds), renamed)).toMatchObject({
      verdict: 'pass',
      warnings: [expect.stringContaining(`Read "${path}" instead [check-unknown-field]`)],
    })
  },
)

it('a check of a flag that the view omits while it is false gets no warning about its place', async () => {
  const view = ({ hasConflict }) => (hasConflict ? { hasConflict } : {})
  const check = ensure('c', ({ n1 }) => !n1.view?.hasConflict)
  const { verdict, warnings } = await judge(check, view)
  expect(verdict).toBe('pass')
  expect(warnings.join()).not.toContain('instead')
})

it('a check that reads the view of one member, and misses that of another, gets a warning', async () => {
  expect(await judge(ensure('c', ({ n1, n2 }) => !(n1.view.leads && n2.leads)))).toMatchObject({
    verdict: 'pass',
    warnings: [expect.stringContaining('Read "view.leads" instead [check-unknown-field]')],
  })
})
