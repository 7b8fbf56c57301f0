import { expect, it } from 'vitest'
import { modelByName, modelNames } from '../../../../src/checks/check/index.js'

it('modelByName returns each built-in model', () => {
  for (const name of modelNames) expect(modelByName(name).name).toBe(name)
})

it('modelByName passes the initial value to the model', () => {
  expect(modelByName('kv', { initial: '' }).init()).toBe('')
})

it('modelByName suggests the most similar name for an unknown model', () => {
  expect(() => modelByName('cas-registr')).toThrow(
    'there is no model cas-registr; did you mean cas-register?',
  )
})
