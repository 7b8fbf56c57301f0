import { readFileSync } from 'node:fs'
import { raftInvariants } from 'seedbed/protocols/raft'
import { raftMutants } from '../mutants/index.js'
import { scenarios } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'

function listMissing(page: string, names: readonly string[]): string[] {
  const text = readFileSync(new URL(`../${page}`, import.meta.url), 'utf8')
  return names.filter((name) => !text.includes(`\`${name}\``))
}

describe('the pages of Raft', () => {
  it('mention every mutant', () => {
    expect(
      listMissing(
        'teaching.md',
        raftMutants.map(({ name }) => name),
      ),
    ).toEqual([])
  })

  it('mention every Raft scenario', () => {
    const ofRaft = scenarios.map(({ name }) => name).filter((name) => name.startsWith('raft-'))
    expect(ofRaft.length).toBeGreaterThan(20)
    expect(listMissing('teaching.md', ofRaft)).toEqual([])
  })

  it('mention every invariant', () => {
    expect(
      listMissing(
        'reference.md',
        raftInvariants.map(({ name }) => name),
      ),
    ).toEqual([])
  })
})
