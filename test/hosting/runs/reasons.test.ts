import { describe, expect, it } from 'vitest'
import { HttpStream } from '../../../src/hosting/runs/smoke/http-stream.js'
import { reasonOf } from '../../../src/hosting/runs/smoke/reasons.js'
import { type Traffic, addTraffic } from '../../../src/runs/run/traffic.js'
import { answerLines } from '../../../src/services/cli/run/traffic-output.js'

const old: Traffic = { answers: [], unreached: [] }
const having = (body: string, times = 1): Traffic => ({
  ...old,
  reasons: [{ server: 'app', status: 500, body, times }],
})
const sum = (all: readonly Traffic[]): Traffic => all.reduce((a, b) => addTraffic(a, b))

describe('the reasons of server errors', () => {
  it('are read from bodies of each framing, in pieces of any size', () => {
    const bytes = [
      'HTTP/1.1 500 E\r\ncontent-length: 3\r\n\r\none',
      'HTTP/1.1 500 E\r\ntransfer-encoding: chunked\r\n\r\n1\r\nt\r\n2\r\nwo\r\n0\r\n\r\n',
      'HTTP/1.0 502 E\r\n\r\nthree',
    ].join('')
    for (const size of [1, 2, 7, 1000]) {
      const bodies: string[] = []
      const stream = new HttpStream(
        /^HTTP/,
        () => bodies.push('') > 0,
        (piece) => void (bodies[bodies.length - 1] += piece),
      )
      for (let at = 0; at < bytes.length; at += size) stream.read(bytes.slice(at, at + size))
      expect(bodies).toEqual(['one', 'two', 'three'])
    }
  })

  it('are one short line of text', () => {
    const page =
      '<!DOCTYPE html><head><title>Error</title></head><pre>Error: a &lt; b<br> &nbsp; &nbsp;at f (a.js:1:1)</pre>'
    expect(reasonOf(page)).toBe('Error: a < b')
    expect(reasonOf('gr\xC3\xBCn\n\xFF')).toBe('grün \uFFFD')
    expect(reasonOf('x'.repeat(4000))).toHaveLength(200)
  })

  it('count as one if only values differ, also beside runs of earlier journals', () => {
    const { reasons } = sum([
      old,
      having('order c1-7: code 42'),
      old,
      having('order 9: code 42'),
      having('order 1: code 42'),
    ])
    expect(reasons).toEqual([{ server: 'app', status: 500, body: 'order *: code 42', times: 3 }])
    expect(sum([old, old])).toEqual(old)
  })

  it('keep a frequent one that follows many rare ones', () => {
    const { reasons } = sum([
      ...Array.from({ length: 80 }, (_, i) => having('a'.repeat(i))),
      having('late', 9),
    ])
    expect(reasons).toHaveLength(50)
    expect(reasons![0].body).toBe('late')
  })

  it('are printed with their counts, and without control characters', () => {
    const rare = ['a', 'b', 'c', 'd'].map((body) => having(body))
    const text = answerLines(sum([having('\u001B[2Jgone', 1200), having('', 2), ...rare])).join('\n')
    expect(text).toContain('500 ×1,200  \\u001b[2Jgone')
    expect(text).toContain('(no body)')
    expect(text).toContain('and 1 more reason in --json')
  })
})
