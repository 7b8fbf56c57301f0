import net from 'node:net'
import tls from 'node:tls'
import { PassThrough } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { inProgram } from './stand-ins.lab.js'

describe('a program that uses unsupported connections', () => {
  it.each<[string, () => unknown, RegExp]>([
    ['at a local socket', () => net.createServer().listen('/no/such.sock'), /called listen.*local socket/],
    ['at an open file', () => net.createServer().listen({ fd: 99 }), /called listen.*open file/],
    ['by TLS over a stream', () => tls.connect({ socket: new PassThrough() }), /called tls\.connect/],
    [
      'by a TLS socket that stands on a stream',
      () => new tls.TLSSocket(new PassThrough()).write('x'),
      /called new tls\.TLSSocket/,
    ],
  ])('%s is refused', async (_, ask, sentence) => {
    const { output } = await inProgram(() => {
      try {
        ask()
        return 'nothing'
      } catch (error) {
        return (error as Error).message
      }
    })
    expect(output).toMatch(sentence)
  })

  it('may create a TLS socket to find out its class, as got does', async () => {
    const { output } = await inProgram(() => {
      const { _handle } = new tls.TLSSocket(new PassThrough()) as unknown as {
        readonly _handle: { readonly _parentWrap: object }
      }
      return typeof _handle._parentWrap.constructor
    })
    expect(output).toBe('function')
  })
})
