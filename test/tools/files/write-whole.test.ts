import { closeSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { openToAppend } from '../../../src/tools/files/write-whole.js'

it('openToAppend creates a missing file, and truncates an existing one to the given length before appending', () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-append-'))
  const path = join(folder, 'deep/runs.journal')
  const write = (length: number, text: string): string => {
    const file = openToAppend(path, length)
    writeFileSync(file, text)
    closeSync(file)
    return readFileSync(path, 'utf8')
  }
  expect(write(0, 'one\ntwo\nthr')).toBe('one\ntwo\nthr')
  expect(write(8, 'three\n')).toBe('one\ntwo\nthree\n')
  rmSync(folder, { recursive: true })
})
