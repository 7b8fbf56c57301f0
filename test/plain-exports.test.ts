import { expect, it } from 'vitest'
import * as seedbed from 'seedbed'
import { run } from '../src/runs/run/run.js'

it('the test setup exposes module exports as data properties instead of getters', () => {
  expect(Object.getOwnPropertyDescriptor(seedbed, 'run')).toMatchObject({ value: run })
})
