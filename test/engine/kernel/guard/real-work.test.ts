import { asyncWrapProviders, createHook } from 'node:async_hooks'
import { generateKeyPairSync, sign, verify } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { ALLOWED_RESOURCES, classifyAsyncResource } from '../../../../src/engine/kernel/guard/real-work.js'

const types = Object.keys(asyncWrapProviders)

describe('classifyAsyncResource', () => {
  it.each(types.filter((type) => !(type in ALLOWED_RESOURCES)))(
    'classifies the async resource type %s as real work',
    (type) => {
      expect(classifyAsyncResource(type)?.what).toMatch(/real|files/)
    },
  )

  it('allows exactly the built-in types in ALLOWED_RESOURCES', () => {
    expect(types.filter((type) => classifyAsyncResource(type) === undefined)).toEqual(
      types.filter((type) => type in ALLOWED_RESOURCES),
    )
  })

  it.each(['TickObject', 'Microtask', 'WORKER_TASK', 'Timeouts'])(
    'allows %s, which is not a native resource type',
    (type) => expect(classifyAsyncResource(type)).toBeUndefined(),
  )

  it('allows synchronous signing and verification', () => {
    const { privateKey } = generateKeyPairSync('ed25519')
    const types: string[] = []
    const found = createHook({
      init: (_id, type) => classifyAsyncResource(type) && types.push(type),
    }).enable()
    verify(null, Buffer.from('a'), privateKey, sign(null, Buffer.from('a'), privateKey))
    found.disable()
    expect(types).toEqual([])
  })

  it('classifies Timeout as a real timer', () =>
    expect(classifyAsyncResource('Timeout')?.what).toBe('a real timer'))

  it('allows ZLIB only within a synchronous call', () => {
    let work: unknown = 'not asked'
    const options = {
      get level() {
        return ((work = classifyAsyncResource('ZLIB')), 1)
      },
    }
    gzipSync('', options)
    expect(work).toBeUndefined()
    expect(classifyAsyncResource('ZLIB')?.what).toBe('work in a real thread')
  })
})
