import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { parseReference, parseRunnable, writeReference } from '../../../src/tools/files/reference.js'
import { addAccepted, readAccepted } from '../../../src/tools/files/accepted.js'
import { keepFinding } from '../../../src/services/cli/races/finding-files.js'
import { ODD, resultWith, seats } from '../races/report/results.js'

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'seedbed-races-'))
  onTestFinished(() => rmSync(path, { recursive: true }))
  return path
}

function fileWith(text: string | Buffer): string {
  const file = join(folder(), 'accepted.txt')
  writeFileSync(file, text)
  return file
}

it('appends accepted ids, and keeps comments, order and line endings', () => {
  const file = fileWith('\uFEFF# harmless\r\nz: POST /a#b \r\n\r\nb')
  addAccepted(file, ['b', 'a', 'a'])
  expect(readFileSync(file, 'utf8')).toBe('# harmless\r\nz: POST /a#b \r\n\r\nb\r\na\r\n')
  expect(readAccepted(file)).toEqual(['z: POST /a#b', 'b', 'a'])
})

it('writes any id as one line that is read back the same', () => {
  const file = join(folder(), 'new.txt')
  const ids = [ODD, `data ${ODD}`, '# no comment', ' padded ', '=======', 'a\nb', '']
  addAccepted(file, ids)
  expect(readAccepted(file)).toEqual(ids)
  expect(readFileSync(file, 'utf8').split(/[\p{Cc}\u2028]/u)).toHaveLength(ids.length + 2)
})

it.each([
  ['a\n<<<<<<< HEAD\n', /line 2 is the marker of a merge conflict/],
  ['"open\n', /line 1 begins with a quote/],
  [Buffer.from([0x61, 0xe4, 0x0a]), /not UTF-8/],
])('refuses a damaged file of accepted findings, and leaves it as it is', (text, message) => {
  const file = fileWith(text)
  expect(() => addAccepted(file, ['new'])).toThrow(message)
  expect(readFileSync(file)).toEqual(Buffer.from(text))
})

it('gives each finding a stable file name of plain characters', () => {
  const out = folder()
  const [odd] = resultWith(`../${ODD}`).findings
  const names = [seats, seats, { ...seats, id: 'other' }, odd].map((finding) =>
    basename(keepFinding(finding, { file: join(out, 'a.mjs') }, {}, out).scriptFile!),
  )
  expect(names[0]).toBe(names[1])
  expect(new Set(names).size).toBe(3)
  for (const name of names) expect(name).toMatch(/^data-post-[a-z\d-]+\.mjs$/)
})

it('keeps the prefix of races in a reference, and refuses to run its seeds', () => {
  const reference = parseReference('races:../shop.scenario.mjs#one', resolve('out'))
  expect(reference).toEqual({ file: resolve('shop.scenario.mjs'), member: 'one', isRaces: true })
  expect(writeReference(reference, resolve('.'))).toBe('races:./shop.scenario.mjs#one')
  expect(() => parseRunnable('races:./shop.scenario.mjs')).toThrow('npx seedbed races ./shop.scenario.mjs')
})
