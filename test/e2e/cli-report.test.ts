import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { failing, folder, text, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

describe('seedbed run --report', () => {
  it.concurrent.each([
    ['a run', ['run', 'raft-kv', '--seed', '7'], 0],
    ['a campaign', ['run', 'raft-kv', '--seeds', '5'], 0],
    ['a failure', failing('reported', '--seed', '3'), 1],
  ])('writes one HTML file without external resources for %s', async (what, args, code) => {
    const path = join(cwd, 'reports', `${what}.html`)
    expect((await warm([...args, '--report', path], cwd)).code).toBe(code)
    const html = text(path)
    expect(html).toMatch(/^<!doctype html>/)
    // A link to a file would lead nowhere on another machine.
    expect(html.match(/<\w+[^>]+(?:src|href)="(?!#|data:,")/g)).toBeNull()
    expect(html.replaceAll('http://www.w3.org/2000/svg', '')).not.toMatch(/https?:|@import|url\((?!#)/)
  })
})
