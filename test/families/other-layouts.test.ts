import { describe, expect, it } from 'vitest'
import { invariant, run, variant, type Check, type Env, type Scenario } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { judgeCampaign } from 'seedbed/campaign'
import { reachesAll } from 'seedbed/check'
import { flashSale, mutants, sagaOrders, streamLateData } from 'seedbed/scenarios'
import { describeSkipped } from '../../src/runs/scenario/index.js'

/** Returns the scenario with its own servers, which `change` may alter before they start. */
function withServers(of: Scenario, change: (create: (env: Env) => any, env: Env) => object): Scenario {
  const { process } = of.options(of.parameters).servers
  return variant(of, { server: (env: Env) => change((given) => createProcess(process, given), env) })
}

/** Returns an environment whose files have other names. Writes to a file without a name are lost. */
function renamed(env: Env, nameOf: (file: string) => string | undefined): Env {
  const disk = new Proxy(env.disk, {
    get:
      (own: any, method) =>
      (file?: string, ...rest: unknown[]) => {
        if (file === undefined) return own[method]()
        const name = nameOf(file)
        return name === undefined ? [] : own[method](name, ...rest)
      },
  })
  return new Proxy(env, {
    get: (own: any, key) =>
      key === 'disk' ? disk : typeof own[key] === 'function' ? own[key].bind(own) : own[key],
  })
}

const withFiles = (of: Scenario, nameOf: (file: string) => string | undefined): Scenario =>
  withServers(of, (create, env) => create(renamed(env, nameOf)))

const other = (file: string): string => `my-${file}`
const short = { seed: 1, parameters: { seconds: 2 } }

describe('checks that read the disk files of the built-in servers', () => {
  it('are skipped and listed if the servers use other file names', async () => {
    const { verdict, skippedRules } = await run(withFiles(sagaOrders, other), short)
    expect(verdict).toBe('pass')
    expect(describeSkipped(skippedRules!)).toMatch(
      /^\d+ guarantees, because the servers use other files: .*answers-hold reads "records".*; and \d+ conformance rules/,
    )
  })

  it('are a gap if they are skipped, unlike conformance rules', async () => {
    const listGaps = async (nameOf: (file: string) => string): Promise<string[]> => {
      const { reasons } = await judgeCampaign(withFiles(sagaOrders, nameOf), {
        seeds: 1,
        parameters: short.parameters,
      })
      return reasons.flatMap(({ gap }) => (gap?.code === 'skipped-rules' ? gap.message : []))
    }
    expect(await listGaps((file) => file)).toEqual([])
    expect((await listGaps(other)).join()).toMatch(/^the scenario skips 1 guarantee(?!.*conformance)/)
  })

  it('make their coverage goals optional if the servers use other file names', async () => {
    const { verdict, optionalStates } = await run(withFiles(flashSale, other), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(optionalStates).toContain('a piece that was sold')
  })

  it.each<[string, (file: string) => string | undefined]>([
    ['omit one of the expected files', (file) => (file === 'records' ? undefined : file)],
    ['rename only some files', (file) => (file === 'records' ? other(file) : file)],
    ['use no file', () => undefined],
  ])('still apply to servers that %s', async (_what, nameOf) => {
    const { verdict, skippedRules } = await run(withFiles(sagaOrders, nameOf), short)
    expect(verdict).toBe('fail')
    expect(describeSkipped(skippedRules!)).not.toContain('guarantee')
  })

  it('report an earlier violation once a server opens a file with an expected name', async () => {
    const late = withServers(sagaOrders, (create, env) =>
      create(renamed(env, (file) => (file === 'log' && env.uptime() > 1000 ? file : other(file)))),
    )
    const once = invariant(
      'once',
      ({ now }) =>
        (node) =>
          node.readDisk('log').length === 0 && now() > 100 && now() < 900 ? 'empty' : undefined,
    )
    const { violations } = await run(variant(late, { checks: [once] }), {
      ...short,
      plan: { ...(await run(late, short)).plan, faults: [] },
    })
    expect(violations).toMatchObject([{ check: 'once', message: 'empty' }])
  })

  it("are skipped without disabling a user's check of other files", async () => {
    const mine: Check = invariant(
      'mine',
      () => (node) => (node.readDisk('my-log').length > 0 ? 'written' : undefined),
    )
    const { violations } = await run(variant(withFiles(sagaOrders, other), { checks: [mine] }), short)
    expect(violations).toMatchObject([{ check: 'mine' }])
  })

  it('are skipped without disabling a check of client operations', async () => {
    const checks = [reachesAll(() => false, { isDurable: true })]
    const { violations } = await run(variant(withFiles(sagaOrders, other), { checks, faults: [] }), short)
    expect(violations).toMatchObject([{ check: 'reaches-all' }])
  })
})

describe('the checks of built-in scenarios with changed server settings', () => {
  it.each([250, 1000])('accept stream windows of %i ms', async (size) => {
    const resized = withServers(streamLateData, (create, env) => {
      const task = create(env)
      return env.id === 'windows' ? Object.assign(task, { options: { ...task.options, size } }) : task
    })
    expect((await run(resized, { seed: 1 })).violations).toEqual([])
  })

  it('accept a saga step timeout that some round trips exceed', async () => {
    const hasty = withServers(sagaOrders, (create, env) => {
      const server = create(env)
      return Object.assign(server, { settings: { ...server.settings, stepTimeout: 15 } })
    })
    for (const seed of [1, 2]) expect((await run(hasty, { seed })).violations).toEqual([])
  })

  it('report a saga step timeout that every round trip exceeds', async () => {
    const { server } = mutants.find(({ name }) => name === 'saga-impatient')!
    const { violations } = await run(variant(sagaOrders, { server }), short)
    expect(violations).toMatchObject([{ check: 'aborted-only-for-cause' }])
  })
})
