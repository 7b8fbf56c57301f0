import { asyncWrapProviders, createHook } from 'node:async_hooks'
import { generateKeyPairSync, sign, verify } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { ALLOWED_RESOURCES, classifyAsyncResource } from '../../../../src/engine/kernel/guard/real-work.js'

const types = Object.keys(asyncWrapProviders)

describe('what Node starts for a program', () => {
  it.each(types.filter((type) => !(type in ALLOWED_RESOURCES)))(
    '%s is told, and somebody has looked at it',
    (type) => {
      expect(classifyAsyncResource(type)?.what).toMatch(/real|files/)
    },
  )

  it('few are innocent', () => {
    expect(types.filter((type) => classifyAsyncResource(type) === undefined)).toEqual(
      types.filter((type) => type in ALLOWED_RESOURCES),
    )
  })

  it.each(['TickObject', 'Microtask', 'WORKER_TASK', 'Timeouts'])(
    '%s is a name that a package may give',
    (type) => expect(classifyAsyncResource(type)).toBeUndefined(),
  )

  it('leaves alone a signature that is made at once', () => {
    const { privateKey } = generateKeyPairSync('ed25519')
    const types: string[] = []
    const found = createHook({
      init: (_id, type) => classifyAsyncResource(type) && types.push(type),
    }).enable()
    verify(null, Buffer.from('a'), privateKey, sign(null, Buffer.from('a'), privateKey))
    found.disable()
    expect(types).toEqual([])
  })

  it('knows a timer', () => expect(classifyAsyncResource('Timeout')?.what).toBe('a real timer'))

  it('lets be what is done at once', () => {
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
