import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { bugs, plant } from '../../../bench/go-test/bugs.mjs'

const correct = readFileSync(new URL('../../../examples/go-test/raft/raft.go', import.meta.url), 'utf8')

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-lab-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

test.each(bugs)('the bug $name changes the Raft of the example, and names one of its tests', (bug) => {
  const folder = emptyFolder()
  plant(bug, folder)

  const planted = readFileSync(join(folder, 'raft/raft.go'), 'utf8')
  expect(planted).not.toBe(correct)
  for (const [found, by] of bug.edits) {
    expect(correct.split(found)).toHaveLength(2)
    expect(planted).toContain(by)
  }
  expect(readFileSync(join(folder, 'raft/raft_test.go'), 'utf8')).toContain(`func ${bug.test}(t *testing.T)`)
})

test.each(['no such code', 'rf.mu.Lock()'])(
  'an edit of "%s" is refused, because it does not occur once',
  (found) => {
    expect(() => plant({ ...bugs[0], edits: [[found, '']] }, emptyFolder())).toThrow('expected once')
  },
)
