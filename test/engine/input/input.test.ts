import { describe, expect, it } from 'vitest'
import { InputError } from 'seedbed'
import {
  invalidValue,
  findSimilarWord,
  rejectUnknownFields,
  formatValue,
  unknownWord,
} from '../../../src/engine/input/index.js'

describe('findSimilarWord', () => {
  const words = ['crash', 'clock-drift', 'partition', 'pause', 'loss']

  it.each([
    ['crahs', 'crash'],
    ['CRASH', 'crash'],
    ['cloc-drift', 'clock-drift'],
    ['partitions', 'partition'],
    ['part', 'partition'],
    ['los', 'loss'],
    ['pa', undefined],
    ['elephant', undefined],
    ['', undefined],
  ])('for the input "%s" suggests %s', (word, near) => {
    expect(findSimilarWord(word, words)).toBe(near)
  })
})

describe('an error about invalid input', () => {
  it('names the field, what was found, what is allowed, and the nearest word', () => {
    const error = unknownWord('--model', 'registr', ['register', 'kv'], 'a model')
    expect(error).toBeInstanceOf(InputError)
    expect(error).toMatchObject({ name: 'InputError', field: '--model' })
    expect(error.message).toBe(
      '--model: "registr" is not a model; did you mean "register"? (allowed: register, kv)',
    )
    expect(unknownWord('x', 7, ['a']).message).toBe('x: 7 is not a valid value (allowed: a)')
    expect(new InputError('', 'it is torn').message).toBe('it is torn')
  })

  it.each([
    [undefined, 'nothing'],
    [null, 'null'],
    ['a "b"', '"a \\"b\\""'],
    [12n, '12'],
    [() => 1, '() => 1'],
    ['x'.repeat(100), `"${'x'.repeat(56)}...`],
  ])('shows %s on one short line', (value, text) => {
    expect(formatValue(value)).toBe(text)
  })
})

describe('a synonym in "did you mean" suggestions', () => {
  it.each([
    ['delay', ['replay', 'latency'], 'latency'],
    ['kill', ['pause', 'crash'], 'crash'],
    ['nodes', ['name', 'servers'], 'servers'],
    ['invariants', ['clients', 'checks'], 'checks'],
    ['numRuns', ['seed', 'seeds'], 'seeds'],
    ['--num-runs', ['--seed', '--seeds'], '--seeds'],
    ['delay', ['latency', 'delays'], 'delays'],
  ])('for "%s" among %j is "%s"', (word, allowed, suggestion) => {
    expect(unknownWord('x', word, allowed).message).toContain(`did you mean "${suggestion}"?`)
  })

  it('is not suggested unless it is allowed', () => {
    expect(unknownWord('x', 'kill', ['pause']).message).not.toContain('did you mean')
  })

  it('is not returned by findSimilarWord, which only finds typos', () => {
    expect(findSimilarWord('nodes', ['servers'])).toBeUndefined()
  })
})

describe('the error for an invalid value', () => {
  it.each([
    ['a function', () => 1],
    ['a class', class Server {}],
    ['a promise', Promise.resolve()],
    ['{"a":1}', { a: 1 }],
  ])('describes the value as %s', (text, value) => {
    expect(invalidValue('x', 'a string', value).message).toBe(`x must be a string, but got ${text}.`)
  })

  it('names the function whose options are missing', () => {
    expect(() => rejectUnknownFields('callers', undefined, {})).toThrow('callers: options is required')
  })
})
