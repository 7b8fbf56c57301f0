import { type Env, run, scenario } from 'seedbed'
import { describe, expect, it } from 'vitest'

/** n1 sends texts of 10 and 11 bytes to n2 and to itself. */
function sending(maxMessageBytes: unknown, received: string[] = []) {
  const process = (env: Env<string>) => ({
    start() {
      if (env.id === 'n1')
        for (const to of ['n1', 'n2']) for (const text of ['€€aa', '€€€']) env.send(to, text)
    },
    receive: (text: string) => void received.push(`${env.id} ${text}`),
  })
  const network = { maxMessageBytes: maxMessageBytes as number }
  return scenario({
    name: 'sizes',
    servers: { count: 2, process },
    network,
    faults: [],
    checks: [],
    duration: 100,
  })
}

describe('the network option maxMessageBytes', () => {
  it('loses larger messages to other nodes, and gives the reason', async () => {
    const received: string[] = []
    const { trace } = await run(sending(10, received), { seed: 1, trace: true })
    expect(new Set(received)).toEqual(new Set(['n1 €€aa', 'n1 €€€', 'n2 €€aa']))
    expect(JSON.stringify([...trace!])).toContain('it has 11 bytes, and maxMessageBytes is 10')
  })

  it.each([0, 1.5, '10', null])('must not be %j', (bytes) => {
    expect(() => sending(bytes)).toThrow(/network\.maxMessageBytes must be a positive integer/)
  })
})
