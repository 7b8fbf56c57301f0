import { closeSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { openToAppend, writeWhole } from '../../../src/tools/files/write-whole.js'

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

it('gives only the default folder for failures a .gitignore, and keeps one that exists', () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-ignore-'))
  for (const path of ['seedbed-failures/deep/a.html', 'out/a.json', 'a.json'])
    writeWhole(join(folder, path), '')
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const file = join('seedbed-failures', '.gitignore')
  expect(names.filter((name) => basename(name) === '.gitignore')).toEqual([file])
  expect(readFileSync(join(folder, file), 'utf8')).toMatch(/^\*$/m)
  writeFileSync(join(folder, file), '')
  writeWhole(join(folder, 'seedbed-failures/b.json'), '')
  expect(readFileSync(join(folder, file), 'utf8')).toBe('')
  rmSync(folder, { recursive: true })
})
