import { expect, it } from 'vitest'
import { at, callers, type Env, ensure, nemesis, run, scenario, type Scenario, services } from 'seedbed'
import { recordedOnce } from 'seedbed/check'
import { campaign, failureOf, recordFailure } from 'seedbed/search'
import { searchNearby } from '../../../../src/runs/search/nearby/search.js'

const cutOff = [at(50).partition(['n1'], ['n2'])]

/** n1 greets the others once, and one of them must answer. */
const greeting = (count: number, faults: any) =>
  scenario({
    name: 'greeting',
    servers: {
      count,
      process: (env: Env) => ({
        isAlone: false,
        start: () => void (env.id === 'n1' && env.setTimer('greet', 100)),
        timeout(this: any, name: string) {
          this.isAlone = name === 'give up'
          for (const to of env.peers) env.send(to, 'hello')
          env.setTimer('give up', 100)
        },
        receive: () => (env.id === 'n1' ? env.cancelTimer('give up') : env.send('n1', 'hello')),
      }),
    },
    faults,
    duration: 400,
    checks: [ensure('answered', ({ n1 }) => !n1.isAlone)],
  })

it('searchNearby adds a new server to one side of a stored partition, unless the scenario fixes the partition', async () => {
  const stored = failureOf(await run(greeting(2, cutOff), { seed: 0, trace: true }), 'greeting')
  const { failed } = await searchNearby(stored, greeting(3, nemesis({ only: ['partition'] })))
  expect(failed?.plan.faults).toMatchObject([{ groups: [['n1'], ['n2', 'n3']] }])
  expect((await searchNearby(stored, greeting(3, cutOff))).failed).toBeUndefined()
})

const paying = (field: string, isFixed = false): Scenario =>
  scenario({
    name: 'paying',
    servers: services({
      bank: (env: Env) => ({
        serve({ [field]: order }: any) {
          if (order === undefined || (isFixed && env.disk.read('charges').includes(order))) return 'refused'
          env.disk.append('charges', order)
          env.disk.flush()
          return 'paid'
        },
      }),
    }),
    clients: callers('bank', {
      count: 1,
      requests: 3,
      retries: 1,
      timeout: 100,
      request: ({ n }) => ({ [field]: `o${n}` }),
    }),
    faults: nemesis({ only: ['loss'] }),
    duration: 1000,
    checks: [recordedOnce('charges', (order: string) => order)],
  })

it('searchNearby regenerates requests after a field was renamed, and finds the bug only if it is not fixed', async () => {
  const [{ seed }] = (await campaign(paying('order'), { seeds: 100, bail: true })).failures
  const stored = await recordFailure(paying('order'), { seed })
  expect((await searchNearby(stored, paying('id'))).failed?.plan.operations[0].input).toHaveProperty('id')
  expect((await searchNearby(stored, paying('id', true))).failed).toBeUndefined()
})
