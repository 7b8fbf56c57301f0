import { describe, expect, it } from 'vitest'
import { everyFaultBut, onlyFaults } from 'seedbed'
import { outsideModel, refuseOutsideModel, type Fault } from 'seedbed/faults'
import * as exported from 'seedbed/faults'
import { faultFamilies, faultKinds, getFaultSpec } from '../../../src/engine/faults/fault.js'

describe('a fault model', () => {
  it('is built from kinds or families with everyFaultBut and onlyFaults', () => {
    expect(everyFaultBut('byzantine', 'kill').survives).toEqual(
      faultKinds.filter(
        (kind) => !['replay', 'equivocate', 'kill'].includes(kind) && getFaultSpec(kind).isNew !== true,
      ),
    )
    expect(onlyFaults('clocks', 'loss').survives).toEqual(['loss', ...faultFamilies.clocks])
  })

  it('rejects a plan with excluded faults, and names the first of them', () => {
    const faults: Fault[] = [
      { at: 1, fault: 'loss', rate: 1 },
      { at: 1, fault: 'kill', node: 'n1' },
      { at: 2, fault: 'kill', node: 'n2' },
    ]
    expect(outsideModel(faults, onlyFaults('links'))).toEqual(['kill'])
    expect(() => refuseOutsideModel(faults, onlyFaults('loss', 'clog'))).toThrow(
      'faults[1].fault: "kill" is outside the fault model of this scenario, which claims to survive loss, clog',
    )
    expect(() => refuseOutsideModel(faults, onlyFaults('links', 'nodes'))).not.toThrow()
  })
})

it('lists io-error, but adds it only to a fault model that names it', () => {
  expect(exported.faultKinds).toContain('io-error')
  for (const { survives } of [everyFaultBut(), onlyFaults('disks'), exported.defaultFaultModel])
    expect(survives).not.toContain('io-error')
  expect(Object.values(exported.faultFamilies).flat()).toEqual(exported.faultKinds)
  expect(exported.familyOf('io-error')).toBe('disks')
})
