// A half-open breaker closes after the first successful probe, though two are required
import { variant } from 'seedbed'
import { CircuitBreaker, transitions } from 'seedbed/protocols/circuit-breaker'
import { closed } from '../../../protocols/circuit-breaker/transitions.js'
import { behindGateway, Gateway } from 'seedbed/protocols/resilience'
import { breakerOptions } from '../../../protocols/resilience/gateway.js'
import { resilientCalls } from 'seedbed/scenarios'
export class M extends Gateway {
  protected override makeBreaker() {
    return new CircuitBreaker(this.env, breakerOptions, 'breaker', {
      ...transitions,
      'half-open': {
        ...transitions['half-open'],
        success: (state, { era }, options) => ({
          state: era === state.era ? closed(state, options) : state,
          effect: 'none',
        }),
      },
    })
  }
}
export default variant(resilientCalls, { name: 'first-probe-closes', server: behindGateway(M).process })
