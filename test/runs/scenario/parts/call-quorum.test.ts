import { at, callQuorum, run, scenario, workloadOf } from 'seedbed'
import { describe, expect, it } from 'vitest'

/** Lets c1 call all servers, of which some refuse and some are down. */
async function called(refusing: string[], down: string[], options = {}, count = 5) {
  const server = (env: any) => ({
    serve() {
      if (refusing.includes(env.id)) throw new Error('no')
      return env.id
    },
  })
  const client = (env: any) => ({
    invoke: () =>
      callQuorum(env, env.nodes('server'), 'ask', { timeout: 100, ...options }).then(
        (answers) => env.ok(answers.sort()),
        (error) => env.info(error.name),
      ),
  })
  const subject = scenario({
    name: 'quorum',
    servers: { count, process: server },
    clients: { count: 1, process: client, workload: workloadOf(() => 'go', { requests: 0 }) },
    duration: 1000,
    defaultChecks: false,
    checks: [],
  })
  const faults = down.map((node) => at(0).crash(node).until(900))
  const operations = [{ id: 1, client: 'c1', at: 10, input: 'go' }]
  const { history, violations } = await run(subject, { seed: 1, plan: { faults, operations } })
  return { ...history[0], violations }
}

describe('callQuorum', () => {
  it('resolves with a majority, and does not wait for the others', async () => {
    const { output, completed, violations } = await called(['n1'], ['n2'])
    expect([output, violations]).toEqual([['n3', 'n4', 'n5'], []])
    expect(completed).toBeLessThan(50)
  })

  it.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [6, 4],
    [7, 4],
  ])('among %i servers needs a majority of %i', async (count, majority) => {
    const all = Array.from({ length: count }, (_, i) => `n${i + 1}`)
    const outputWith = async (refusing: string[], down: string[]) =>
      (await called(refusing, down, {}, count)).output
    expect(await outputWith([], all.slice(majority))).toEqual(all.slice(0, majority))
    expect(await outputWith([], all.slice(majority - 1))).toBe('CallTimeoutError')
    expect(await outputWith(all.slice(majority - 1), [])).toBe('RemoteError')
  })

  it('rejects as soon as too many have refused', async () => {
    const { output, completed } = await called(['n1', 'n2', 'n3'], ['n4'])
    expect(output).toBe('RemoteError')
    expect(completed).toBeLessThan(50)
  })

  it('waits for the timeout while a majority is still possible', async () => {
    expect(await called(['n1', 'n2'], ['n3'])).toMatchObject({ output: 'CallTimeoutError', completed: 110 })
  })

  it('ignores responses for which the counts() callback returns false', async () => {
    const outputWith = async (counts: (answer: string, from: string) => boolean) =>
      (await called([], [], { counts })).output
    expect(await outputWith((_, from) => from > 'n2')).toEqual(['n3', 'n4', 'n5'])
    expect(await outputWith((answer) => answer > 'n3')).toBe('RemoteError')
    expect(await outputWith((answer: any) => answer.no.field)).toBe('TypeError')
  })

  it('waits for the number of responses given in the option `need`', async () => {
    expect((await called([], [], { need: 5 })).output).toHaveLength(5)
    expect((await called([], [], { need: 0 })).output).toEqual([])
    expect((await called([], [], { need: 6 })).violations[0].message).toContain(
      '6 is not a whole number from 0 to 5',
    )
  })
})
