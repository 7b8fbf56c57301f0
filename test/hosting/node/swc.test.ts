import * as swc from '@swc/core'
import { expect, it } from 'vitest'
import { compilerVersion, parseSync, transformSync } from '../../../src/tools/system/compiler/swc.js'

const source = 'export const price: number | null = 7'
const parser = { syntax: 'typescript' } as const

it('calls the binary of swc as its own package does', () => {
  const options = { swcrc: false, jsc: { parser }, module: { type: 'commonjs' }, sourceMaps: true } as const
  expect(compilerVersion()).toBe(swc.version)
  expect(transformSync(source, options)).toEqual(swc.transformSync(source, options))
  expect(parseSync(source, parser)).toEqual(swc.parseSync(source, parser))
})
