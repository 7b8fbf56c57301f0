import { describe, expect, it } from 'vitest'
import { buildModel, explorable } from 'seedbed/explore'
import { explorables } from 'seedbed/scenarios'
import { paxosSpec } from 'seedbed/protocols/paxos/specification'
import { tcommitSpec, twoPhaseCrashes, twoPhaseSpec } from 'seedbed/protocols/two-phase-commit/specification'

describe('the built-in explorable models', () => {
  it('have unique names, and parameter defaults within their bounds', () => {
    expect(new Set(explorables.map(({ name }) => name)).size).toBe(explorables.length)
    for (const { parameters } of explorables)
      for (const { byDefault, least, most } of Object.values(parameters)) {
        expect(byDefault).toBeGreaterThanOrEqual(least)
        expect(byDefault).toBeLessThanOrEqual(most)
      }
  })

  it('have buggy variants that each name an existing property as violated', () => {
    for (const one of explorables)
      for (const { name, violates } of one.variants) {
        const { model } = buildModel(one, {}, name)
        expect(model.properties.map((property) => property.name)).toContain(violates)
      }
  })

  it('accept parameters as numbers or strings, and use the defaults of the chosen variant', () => {
    expect(buildModel(twoPhaseSpec).parameters).toEqual({ n: 3 })
    expect(buildModel(twoPhaseSpec, { n: '7' }).parameters).toEqual({ n: 7 })
    expect(buildModel(paxosSpec, {}, 'quorum-of-half').parameters.acceptors).toBe(4)
    expect(buildModel(paxosSpec, { acceptors: 2 }, 'quorum-of-half').parameters.acceptors).toBe(2)
  })

  it('reject invalid parameters, variants and names', () => {
    expect(() => buildModel(twoPhaseSpec, { m: 3 })).toThrow(/"m" is not a parameter of "two-phase-spec"/)
    for (const n of [1, 10, 2.5, '', 'three', '-2', null])
      expect(() => buildModel(twoPhaseSpec, { n })).toThrow(/n must be an integer from 2 to 9/)
    expect(() => buildModel(twoPhaseCrashes, {}, 'vote-not-force')).toThrow(
      /did you mean "vote-not-forced"\?/,
    )
    expect(() => buildModel(tcommitSpec, {}, 'any')).toThrow(
      /variant: the model "tcommit-spec" has no variants/,
    )
    const model = () => twoPhaseSpec.model({ n: 3 })
    expect(() => explorable({ name: 'No name', model })).toThrow(/name must be .*, but got "No name"/)
    expect(() => buildModel(explorable({ name: 'bare', model }), { n: 3 })).toThrow(
      /has no parameters to set/,
    )
  })
})
