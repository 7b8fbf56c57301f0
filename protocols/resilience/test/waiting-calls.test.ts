import { expect, it } from 'vitest'
import { run, variant } from 'seedbed'
import { CircuitBreaker } from 'seedbed/protocols/circuit-breaker'
import { behindGateway, Gateway } from 'seedbed/protocols/resilience'
import { breakerOptions } from '../gateway.js'
import { resilientCalls } from 'seedbed/scenarios'

it('calls that wait for the probes of a breaker are answered', async () => {
  class Waits extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new CircuitBreaker(this.env, { ...breakerOptions, whileProbing: 'wait' })
    }
  }
  const waiting = variant(resilientCalls, { name: 'waiting-calls', server: behindGateway(Waits).process })
  for (const seed of [0, 1, 2]) expect((await run(waiting, { seed })).violations).toEqual([])
})
