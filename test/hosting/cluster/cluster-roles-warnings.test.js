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
  'in a cluster with several roles, a check that reads %s is a gap only if no role has that field',
  async (_, holds, warns) => {
    const beside = cluster(() => ({}), { names: ['storage'] })
    const servers = cluster(() => ({ worker: { errors: 0 } }), {
      names: ['w1'],
      beside,
      view: ({ worker }) => ({ ...worker }),
    })
    const checks = [ensure('c', (all) => Object.values(all).every(holds))]
    const { gaps } = await examineChecks(scenario({ name: 'roles', servers, duration: 50, checks }), {})
    expect(gaps.some(({ code }) => code === 'check-unknown-field')).toBe(warns)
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
      reasons: [{ kind: 'gap', message: expect.stringContaining(`Read "${path}" instead`) }],
      warnings: [],
    })
  },
)

it.each([
  ['also reads the field in the view', ({ n1 }) => (n1.leads ?? n1.view.leads) !== 'both'],
  ['also calls the method of the view', ({ n1 }) => (n1.hasLease?.() ?? n1.view.hasLease()) !== 'both'],
])('a check that %s passes', async (_, holds, view) => {
  expect((await judge({ ...ensure('c', holds), alteredData: false }, view)).verdict).toBe('pass')
})

it.each([
  ['view.active', ({ n1 }) => !n1.exports.active],
  ['exports.leads', ({ n1 }) => !n1.view?.leads],
  ['exports.isLeader', ({ n1 }) => !n1.view?.isLeader],
])('a check that misses "%s" in the other state is undecided', async (path, holds) => {
  expect(await judge(ensure('c', holds), renamed)).toMatchObject({
    reasons: [{ message: expect.stringContaining(`Read "${path}" instead`) }],
  })
})

it('a check of a flag that the view omits while it is false is a gap, without advice about its place', async () => {
  const view = ({ hasConflict }) => (hasConflict ? { hasConflict } : {})
  const check = ensure('c', ({ n1 }) => !n1.view?.hasConflict)
  const { reasons } = await judge(check, view)
  expect(reasons).toMatchObject([
    { gap: { subject: 'hasConflict' }, message: expect.not.stringContaining('instead') },
  ])
})

it('a check that reads the view of one member, and misses that of another, is undecided', async () => {
  expect(await judge(ensure('c', ({ n1, n2 }) => !(n1.view.leads && n2.leads)))).toMatchObject({
    reasons: [{ message: expect.stringContaining('Read "view.leads" instead') }],
  })
})
