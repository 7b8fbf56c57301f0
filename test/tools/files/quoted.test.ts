import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { quoted, quotedPath, quotedPattern } from '../../../src/tools/files/quoted.js'
import { lacksUnix } from '../../host.js'

/** What a POSIX shell makes of an argument. */
const read = (argument: string): string =>
  execFileSync('sh', ['-c', `printf %s ${argument}`], { encoding: 'utf8' })

const lacksSh = lacksUnix('sh')

const paths = [
  'seedbed-failures/orders-seed-3.json',
  'my files/c#/$HOME/`pwd`/orders.json',
  'it\'s/"quoted"/orders (1) [2] {a,b}.json',
  'a\\b;c&d|e*f?~!.json',
  'a\nb',
  'größe.json',
]

describe('a quoted argument in a printed command', () => {
  it.skipIf(lacksSh)('passes through a POSIX shell unchanged', () => {
    for (const path of paths) expect(read(quotedPath(path, 'linux'))).toBe(path)
    expect(read(quoted('limit=a b', 'darwin'))).toBe('limit=a b')
  })

  it('never starts with a dash, and has quotes only if necessary', () => {
    expect(quotedPath('-x.json', 'linux')).toBe('./-x.json')
    expect(quotedPath('a/b-1.min.json', 'linux')).toBe('a/b-1.min.json')
    expect(quotedPath('a\\b-1.min.json', 'win32')).toBe('a/b-1.min.json')
  })

  it('uses double quotes on Windows', () => {
    expect(quotedPath('C:\\my files\\c#\\a.json', 'win32')).toBe('"C:/my files/c#/a.json"')
    expect(quotedPath("it's\\a & b\\a.json", 'win32')).toBe(`"it's/a & b/a.json"`)
    expect(quoted('files\\', 'win32')).toBe('"files\\\\"')
  })

  it('uses single quotes on Windows if PowerShell would expand a part of it', () => {
    expect(quotedPath('$Recycle.Bin\\a.json', 'win32')).toBe("'$Recycle.Bin/a.json'")
    expect(quotedPath("it's $5\\a.json", 'win32')).toBe("'it''s $5/a.json'")
  })
})

describe('the quoted filter pattern for a test name', () => {
  const names = [
    'keeps orders [v1.2] (twice)',
    'a | b ^ c $d {1,2} \\ /x/',
    '- begins with a dash',
    `"quoted" and it's`,
    '100% `code`',
  ]

  it.each<NodeJS.Platform>(lacksSh ? ['win32'] : ['linux', 'win32'])(
    'escapes regular expression and shell characters on %s',
    (platform) => {
      for (const name of names) {
        const shown = quotedPattern([name], platform)
        const pattern = platform === 'win32' ? shown.replace(/^"(.*)"$/, '$1') : read(shown)
        expect(name).toMatch(new RegExp(pattern))
        expect(pattern).not.toMatch(/^-/)
        expect('keeps orders v (twice)').not.toMatch(new RegExp(pattern))
        if (platform === 'win32') expect(pattern).not.toMatch(/["$%`]/)
      }
    },
  )

  it.skipIf(lacksSh)('matches whether suite names are joined by a space or by ">"', () => {
    const pattern = new RegExp(read(quotedPattern(['a (b)', 'c.'], 'linux')))
    for (const name of ['a (b) c.', 'a (b) > c.']) expect(name).toMatch(pattern)
    expect('a (b) > cd').not.toMatch(pattern)
  })
})
