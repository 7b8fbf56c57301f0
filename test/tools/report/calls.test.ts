import { expect, it } from 'vitest'
import { Trace } from 'seedbed'
import { EventKind } from 'seedbed/kernel'
import { NONE } from '../../../src/engine/kernel/observer.js'
import { extractCalls } from '../../../src/tools/report/calls.js'

const [client, server] = [0, 1]

it('extractCalls() pairs HTTP requests with responses, even if they are fragmented or retransmitted', () => {
  const trace = new Trace(() => ['client', 'server'])
  let now = 0
  /** Something is said on the connection, and arrives a millisecond later. */
  const say = (up: boolean, n: number, data: string): void => {
    const [from, to] = up ? [client, server] : [server, client]
    const message = { type: 'tcp data', id: 'client:1>server:80', up, n, ack: 0, data }
    const sent = trace.length
    trace.add(EventKind.send, now++ * 1000, from, to, NONE, message)
    trace.add(EventKind.deliver, now * 1000, to, from, sent, message)
  }
  say(true, 0, 'PUT /ord')
  say(true, 1, 'ers/7 HTTP/1.1\r\nhost: server\r\n\r\n')
  say(true, 1, 'ers/7 HTTP/1.1\r\nhost: server\r\n\r\n')
  say(false, 0, 'HTTP/1.1 404 Not Found\r\n\r\n')
  say(true, 2, 'GET / HTTP/1.1\r\n\r\n')
  trace.add(EventKind.crash, 9000, server, NONE, NONE, null)
  const told = extractCalls(trace).map(({ name, sent, answered, requests }) => ({
    name,
    sent: sent.at,
    answered: answered?.at,
    requests: requests.map(({ arrival, end, outcome }) => [arrival.at, end?.at, outcome]),
  }))
  expect(told).toEqual([
    { name: 'PUT', sent: 1, answered: 4, requests: [[2, 3, 'HTTP 404']] },
    { name: 'GET', sent: 4, answered: undefined, requests: [[5, 9, 'node down']] },
  ])
})
