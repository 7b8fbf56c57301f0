import { describe, expect, it } from 'vitest'
import { applySeedEnvVariables } from '../../../src/tools/test/env-variables.js'

const given = { from: 10, seeds: 100 }

describe('the SEEDBED_ environment variables of a test', () => {
  it('have no effect if they are missing or empty', () => {
    expect(applySeedEnvVariables(given, {})).toEqual(given)
    expect(
      applySeedEnvVariables(given, {
        SEEDBED_SEEDS: '',
        SEEDBED_SEED: '',
        SEEDBED_SHARD: '',
        SEEDBED_REPLAY: '',
      }),
    ).toEqual(given)
  })

  it('select one seed, a range of seeds, a shard or a replay', () => {
    expect(applySeedEnvVariables(given, { SEEDBED_SEED: '7' })).toEqual({ from: 7, seeds: 1, outages: false })
    expect(applySeedEnvVariables(given, { SEEDBED_SEEDS: '40' })).toEqual({ from: 10, seeds: 40 })
    expect(applySeedEnvVariables(given, { SEEDBED_FROM: '0', SEEDBED_SEEDS: '40' })).toEqual({
      from: 0,
      seeds: 40,
    })
    expect(applySeedEnvVariables(given, { SEEDBED_SHARD: '2/4' })).toEqual({
      ...given,
      shard: { index: 2, count: 4 },
    })
    expect(applySeedEnvVariables(given, { SEEDBED_SEEDS: 'auto' })).toEqual({ from: 10, seeds: 'auto' })
    expect(applySeedEnvVariables(given, { SEEDBED_REPLAY: 'x.json' })).toMatchObject({ replay: 'x.json' })
  })

  it.each([
    [
      { SEEDBED_SEEDS: 'many' },
      'SEEDBED_SEEDS must be an integer from 1 to 1000000000, or "auto", but got "many"',
    ],
    [{ SEEDBED_SEED: '-1' }, 'SEEDBED_SEED must be an integer from 0 to 9007199254740991, but got "-1"'],
    [
      { SEEDBED_FROM: 'today' },
      'SEEDBED_FROM must be an integer from 0 to 9007199254740991, but got "today"',
    ],
    [{ SEEDBED_SEED: '1.5' }, 'SEEDBED_SEED must be an integer from 0 to 9007199254740991, but got "1.5"'],
    [{ SEEDBED_SEED: '1e3' }, 'SEEDBED_SEED must be an integer from 0 to 9007199254740991, but got "1e3"'],
    [{ SEEDBED_SEEDS: '0' }, 'SEEDBED_SEEDS must be an integer from 1 to 1000000000, or "auto", but got "0"'],
    [
      { SEEDBED_SHARD: '0/3' },
      'SEEDBED_SHARD must be INDEX/COUNT, such as 2/5 for the second of five shards, but got "0/3"',
    ],
    [
      { SEEDBED_SHARD: '3/2' },
      'SEEDBED_SHARD must be INDEX/COUNT, such as 2/5 for the second of five shards, but got "3/2"',
    ],
    [
      { SEEDBED_SEED: '1', SEEDBED_SHARD: '1/3' },
      'SEEDBED_SEED: it selects one seed and cannot be used with SEEDBED_SEEDS, SEEDBED_FROM or SEEDBED_SHARD',
    ],
  ])('are rejected if they are invalid: %j', (env, sentence) => {
    expect(() => applySeedEnvVariables(given, env)).toThrow(sentence)
  })
})
