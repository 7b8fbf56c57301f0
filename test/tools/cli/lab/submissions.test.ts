import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Lab } from 'seedbed/lab'
import { afterAll, describe, expect, it } from 'vitest'
import { zipSync } from 'fflate/browser'
import { toCanvasCsv } from '../../../../src/tools/cli/lab/formats.js'
import { findSingleSubmission, findSubmissions } from '../../../../src/tools/cli/lab/submissions.js'

const scratch = mkdtempSync(join(tmpdir(), 'seedbed-submissions-'))
afterAll(() => rmSync(scratch, { recursive: true }))

const lab = { name: 'breaker', file: 'shop.ts', solution: 'Shop' } as Lab

function write(names: readonly string[]) {
  const folder = mkdtempSync(join(scratch, 'class-'))
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), name.includes('helper') ? 'export const a = 1' : 'export class Shop {}')
  }
  return folder
}

function graded(...names: string[]) {
  const folder = write(names)
  const { found } = findSubmissions(folder, 'grades', lab)
  return found.map(({ file, archive, classFolder }) =>
    relative(folder, (archive ?? classFolder ?? file)!).replaceAll(sep, '/'),
  )
}

const createZip = (names: readonly string[]) =>
  zipSync(Object.fromEntries(names.map((name) => [name, new Uint8Array()])))

const createTarGz = (names: readonly string[]) =>
  gzipSync(
    names.map((name) => `${`${name.padEnd(124, '\0')}1`.padEnd(257, '\0')}ustar`.padEnd(1024, '\0')).join(''),
  )

const BLACKBOARD = 'Lab_2_j_roe_attempt_2026-03-'
const BRIGHTSPACE = '12-34 - Mary-Ann Roe - '

describe('seedbed lab --grade', () => {
  it.each([
    'shop (1).ts',
    'shop(1).ts',
    'shop-1.ts',
    'shop.ts.txt',
    'shop.ts (2).txt',
    'Shop.TS',
    'mine.js',
    'a/b/c/d/shop.ts',
  ])('finds a submission named %s among unrelated files', (name) => {
    const others = ['ann/helper.ts', 'ann/._shop.ts', 'ann/__MACOSX/shop.ts', 'ann/shop.test.ts', 'ann/a.zip']
    expect(graded(`ann/${name}`, ...others, 'bob.ts')).toEqual([`ann/${name}`, 'bob.ts'])
  })

  it.each([
    ['ann/shop (10).ts', 'ann/shop (9).ts', 'ann/old/shop (11).ts'],
    ['ann/shop.ts', 'ann/shop (1).ts'],
    ['ann/shop.ts', 'ann/shop.js', 'ann/final.ts'],
    ['ann/z/breaker/shop.ts', 'ann/z/other/shop.ts', 'ann/z/third/shop.ts'],
    ['ann/ann/shop.ts', 'ann/ann.zip', 'ann.zip'],
    ['roe_LATE_12_100_shop-2.ts', 'roe_12_99_shop-1.ts', 'roe_12_101_helper.ts'],
    ['Jo Roe_12_assignsubmission_file/shop.ts', 'Jo Roe_12_assignsubmission_onlinetext/onlinetext.html'],
    ['Jo Roe_12_assignsubmission_file_shop (2).ts', 'Jo Roe_12_assignsubmission_file_shop (1).ts'],
    [`${BLACKBOARD}02-08-00-00_final.ts`, `${BLACKBOARD}02-08-00-00.txt`, `${BLACKBOARD}01-23-00-00_shop.ts`],
    [`${BLACKBOARD}02-08-00-00_all.zip`, `${BLACKBOARD}01-23-00-00_shop.ts`],
    [`${BRIGHTSPACE}Apr 1, 2026 105 PM/shop.ts`, `${BRIGHTSPACE}Apr 1, 2026 1259 PM/shop.ts`, 'index.html'],
    [`${BRIGHTSPACE}1 April 2026 1201 AM - shop.ts`, `${BRIGHTSPACE}31 March 2026 1159 PM - shop.ts`],
    ['ann/shop.zip'],
    ['ann/src/shop.ts', 'ann/build/shop.js'],
    ['ann/src/shop.js', 'ann/build/shop.js', 'ann/dist/src/shop.js'],
    ['ann/src/mine.ts', 'ann/dist/mine.js'],
    ['ann/shop.ts', 'ann/old/shop.ts', 'ann/js/shop.js', 'ann/test/fake.ts'],
    ['ann/src/shop.ts', 'ann/handin.zip'],
  ])('selects %s from the files of one student', (...names) => {
    expect(graded(...names)).toEqual([names[0]])
  })

  it('keeps the students of an unpacked archive separate', () => {
    const names = ['all/ann_1_10_shop.ts', 'all/ann_2_11_shop.ts', 'bob (1).ts', 'bob.ts']
    expect(graded(...names)).toEqual(names)
  })

  it.each([
    ['export', 'export/ann/shop.ts', 'export/bob/shop.ts', '__MACOSX/export/ann/._shop.ts', 'export.zip'],
    ['export', 'export/ann.ts', 'export/bob.ts', 'export/metadata.yml', 'Thumbs.db'],
    ['export', 'export/ann/breaker/shop.ts', 'export/bob/shop (1).ts', 'export/shop.ts'],
    ['export', 'export/ann/shop.ts', 'export/bob.zip'],
    ['export', 'export/ann/shop.ts', 'export/bob/shop.js'],
    ['export', 'export/src/shop.ts', 'export/ann/src/shop.ts', 'export/bob/src/shop.ts'],
    ['ann', 'ann/src/shop.ts', 'ann/backup/shop.ts'],
    ['breaker/2026', 'breaker/2026/ann/shop.ts', 'breaker/2026/bob/src/shop.ts'],
  ])('does not take the class in %s for one student (case %#)', (folder, ...names) => {
    expect(graded(...names)).toEqual([folder])
  })

  it('tells a section of a class from a student with several files', () => {
    const ann = ['ann/z/breaker/shop.ts', 'ann/other/shop.ts', 'ann/dist/shop.js']
    expect(graded(...ann, 'monday/bob/shop.ts', 'monday/eve/shop.ts')).toEqual([ann[0], 'monday'])
  })

  it('asks to unpack an archive, unless that has been done', () => {
    expect(graded('ann.zip', 'bob.tar.gz', 'bob/shop.ts', 'eve.ts', 'eve.ZIP')).toEqual([
      'ann.zip',
      'bob/shop.ts',
      'eve.ts',
    ])
    const folder = write(['all.zip'])
    expect(() => findSubmissions(join(folder, 'all.zip'), 'grades', lab)).toThrow('Unpack it')
    expect(findSingleSubmission(join(folder, 'shop.ts'), lab).archive).toBe(join(folder, 'all.zip'))
  })

  it.each<[string, string[], boolean]>([
    ['week 3.zip', ['ann.ts', 'bob/', 'bob/shop.ts', '__MACOSX/._ann.ts', 'index.html'], true],
    ['week 3.tar.gz', ['./all/ann.ts', './all/bob.zip'], true],
    ['submissions.7z', [], true],
    ['submissions.zip', ['ann.ts', 'eve.ts'], false],
    ['eve.zip', ['shop.ts'], false],
    ['eve.tar.gz', ['eve/shop.ts'], false],
    ['eve.zip', ['notes.pdf'], false],
    ['eve.7z', [], false],
  ])('%s with %j is left over from the class: %s', (name, files, isLeftOver) => {
    const folder = write(['ann.ts', 'bob/shop.ts', 'shop.ts'])
    writeFileSync(join(folder, name), name.endsWith('.zip') ? createZip(files) : createTarGz(files))
    const { found, others } = findSubmissions(folder, 'grades', lab)
    expect([found.length, others]).toEqual(isLeftOver ? [3, [name]] : [4, []])
  })

  it.each([
    ['=1+1', "'=1+1"],
    [' =1+1', "' =1+1"],
    ['\t@SUM(1)', "'\t'@SUM(1)"],
    ['ann;-1; +1', "ann;'-1;' +1"],
    ['ann\t=1', "ann\t'=1"],
    ['ann =1', "ann '=1"],
    ['ann;"=1', `"ann;'""=1"`],
    ['ann\n=1', `"ann\n'=1"`],
    ['Mary-Ann - Roe; a@b.c', 'Mary-Ann - Roe; a@b.c'],
  ])('writes the name %j into the gradebook as %j', (student, cell) => {
    expect(toCanvasCsv('lab', 2, [{ student, points: 1, of: 2, results: [] }])).toContain(
      `\n${cell},,,${cell},,1\n`,
    )
  })

  it("falls back to a numbered copy of the requested file, but not to another student's file", () => {
    const folder = write(['shop (1).ts', 'ann.ts'])
    expect(findSingleSubmission(join(folder, 'shop.ts'), lab).file).toBe(join(folder, 'shop (1).ts'))
    expect(findSingleSubmission(join(folder, 'bob.ts'), lab).file).toBe(join(folder, 'bob.ts'))
  })

  it('derives the student names in the gradebook from Canvas and Blackboard file names', () => {
    const students = [
      'roe_LATE_12_100_shop',
      `${BLACKBOARD}02-08-00-00_a`,
      'Lab_2_ann_attempt_2026-03-01-00-00-00_a',
    ]
    const grades = students.map((student) => ({ student, points: 1, of: 2, results: [] }))
    expect(toCanvasCsv('lab', 2, grades).split('\n').slice(2, -1)).toEqual([
      'roe,12,,,,1',
      'j_roe,,,j_roe,,1',
      'ann,,,ann,,1',
    ])
  })
})
