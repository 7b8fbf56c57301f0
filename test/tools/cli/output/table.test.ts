import { expect, it } from 'vitest'
import { formatTable } from '../../../../src/tools/cli/output/table.js'

it('table() right-aligns numbers, and handles wide characters, colour codes and multi-line cells', () => {
  const rows = [
    ['日本', 1200, 'first\nsecond'],
    ['\u001b[31mred\u001b[39m', 7, ''],
  ]
  expect(formatTable(['file', 'n', 'note'], rows).split('\n')).toEqual([
    '  file      n  note',
    '  日本  1,200  first',
    '               second',
    '  \u001b[31mred\u001b[39m       7',
  ])
})
