import { expect, it } from 'vitest'
import { ensure, scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
import { examineChecks } from 'seedbed/search'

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
    const { unknownFields } = await examineChecks(
      scenario({ name: 'roles', servers, duration: 50, checks }),
      {},
    )
    expect(unknownFields.length > 0).toBe(warns)
  },
)
