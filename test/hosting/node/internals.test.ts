import http from 'node:http'
import net from 'node:net'
import { describe, expect, it } from 'vitest'
import {
  PARSER,
  beginTracking,
  normalized,
  onReadOf,
  owner,
  type SocketOfNode,
} from '../../../src/hosting/node/tcp/internals.js'

/** An open socket whose handle does nothing, and the calls that Node makes for it. */
function socketWithCalls(): { readonly socket: SocketOfNode<object>; readonly calls: unknown[][] } {
  const handle = { readStart: () => 0, readStop: () => 0, getAsyncId: () => 0, close() {} }
  const socket = new net.Socket({ handle } as net.SocketConstructorOpts) as SocketOfNode<object>
  const calls: unknown[][] = []
  const _writeGeneric = (...given: unknown[]): void => {
    calls.push(given.slice(0, 3))
    ;(given[3] as () => void)()
  }
  return { socket: Object.assign(socket, { _writeGeneric }), calls }
}

describe('this version of Node still has', () => {
  it('the function that reads arguments', () => {
    const told = (): void => undefined
    const [options, listener] = normalized([80, 'shop', told])
    expect([options, listener]).toEqual([{ port: 80, host: 'shop' }, told])
  })

  it('the link from a handle to its socket', () => {
    const { socket } = socketWithCalls()
    expect(Reflect.get(socket._handle!, owner)).toBe(socket)
  })

  it('one function with which all sockets write', () => {
    const { socket, calls } = socketWithCalls()
    socket.write('alone', 'latin1')
    socket.cork()
    socket.write('one')
    socket.write(Buffer.from('two'))
    socket.uncork()
    const [alone, [several, chunks]] = calls as [unknown[], [boolean, { chunk: unknown; encoding: string }[]]]
    expect(alone).toEqual([false, 'alone', 'latin1'])
    expect(several).toBe(true)
    expect(chunks.map(({ chunk, encoding }) => [String(chunk), encoding])).toEqual([
      ['one', 'utf8'],
      ['two', 'buffer'],
    ])
  })

  it('functions that restart the timeout of a socket, reopen it and reset it', () => {
    const { _unrefTimer, _undestroy, _reset } = net.Socket.prototype as SocketOfNode<object>
    expect([typeof _unrefTimer, typeof _undestroy, typeof _reset]).toEqual(Array(3).fill('function'))
  })

  it('the fields in which sockets store the option onread', () => {
    const callback = (): boolean => true
    for (const buffer of [new Uint8Array(9), () => new Uint8Array(9)]) {
      const socket = new net.Socket({ onread: { buffer, callback } } as net.SocketConstructorOpts)
      expect(onReadOf(socket)).toEqual({ buffer, callback })
    }
    expect(onReadOf(new net.Socket())).toBeUndefined()
  })

  it('the callbacks of the parser of an HTTP server', () => {
    const socket = new net.Socket() as SocketOfNode<object>
    http.createServer().emit('connection', socket)
    const { onHeaders, onHeadersComplete, onBody, onMessageComplete, upgradeArgument } = PARSER
    const names = [onHeaders, onHeadersComplete, onBody, onMessageComplete].map(
      (key) => socket.parser![key].name,
    )
    expect(names).toEqual([
      'parserOnHeaders',
      'parserOnHeadersComplete',
      'parserOnBody',
      'parserOnMessageComplete',
    ])
    expect(
      /\((.*?)\)/s.exec(String(socket.parser![onHeadersComplete]))![1].split(',')[upgradeArgument].trim(),
    ).toBe('upgrade')
    expect(socket.listenerCount('data')).toBe(1)
    socket.destroy()
  })

  it('one function with which all servers listen', () => {
    const asked: unknown[] = []
    const server = Object.assign(net.createServer(), {
      _listen2: (...given: unknown[]) => asked.push(given.slice(0, 3)),
    })
    server.listen(81)
    expect(asked).toEqual([[null, 81, 4]])
  })

  it('the connections of an HTTP server, and the timer that checks them', () => {
    const server = http.createServer()
    const { connections, timer } = beginTracking(server)!
    clearInterval(timer)
    expect([timer.hasRef(), connections.all(), connections.idle()]).toEqual([false, [], []])
    expect(beginTracking(server)).toBeUndefined()
    expect(beginTracking(net.createServer())).toBeUndefined()
  })
})
