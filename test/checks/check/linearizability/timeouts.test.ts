// @module-tag long
import { describe, expect, it } from 'vitest'
import { checkLinearizability, checkSequentialConsistency } from '../../../../src/checks/check/index.js'
import { guessOrder } from '../../../../src/checks/check/linearizability/guess-order.js'
import { bruteForce, toSearchVerdict } from '../brute-force.js'
import { recordTimeouts, replaceResponse, services, toModel, toSpecification } from '../judges/timeouts.js'
import { Random } from '../random.js'

describe.each(services)('$name with timeouts', (service) => {
  const model = toModel(service)

  it('is decided in few steps if it is correct', () => {
    // No response of a checksum shows an order, so the search tries all orders of the appends that take effect.
    const [count, timeouts] = service.name === 'checksum' ? [14, 6] : [20, 10]
    for (let seed = 1; seed <= 4; seed++) {
      const history = recordTimeouts(service, new Random(seed), count, timeouts)
      const options = { steps: 25_000 }
      // One operation has ended with an error, and the clients have given up the others.
      const strict = history.map((one) => ({ ...one, isAbandoned: one.outcome === 'info' }))
      strict.push({
        ...strict[0],
        id: -1,
        process: -1,
        outcome: 'info',
        invoked: -2,
        completed: -1,
        isAbandoned: false,
      })
      const verdicts = [
        checkLinearizability(history, model, options),
        checkLinearizability(strict, model, { ...options, strict: true }),
        checkSequentialConsistency(history, model, options),
      ].map(({ verdict }) => verdict)
      expect({ seed, verdicts }).toEqual({ seed, verdicts: ['ok', 'ok', 'ok'] })
    }
  })

  it('has the verdict of brute force, and no guessed order after a violation', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const random = new Random(seed)
      const history = replaceResponse(service, random, recordTimeouts(service, random, 8, 3))
      const expected = bruteForce(history, model, { specification: toSpecification(service) })
      if (guessOrder(history, model, 10_000, 2 ** 20).order) expect(expected).toBe('ok')
      const found = toSearchVerdict(checkLinearizability(history, model))
      expect({ seed, found }).toEqual({ seed, found: expected })
    }
  })
})
