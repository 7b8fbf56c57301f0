import { readFileSync } from 'node:fs'
import { raftInvariants } from 'seedbed/protocols/raft'
import { raftMutants } from '../mutants/index.js'
import { scenarios } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8')
const untold = (names: readonly string[]) => names.filter((name) => !readme.includes(`\`${name}\``))

describe('the Raft README', () => {
  it('mentions every mutant', () => {
    expect(untold(raftMutants.map(({ name }) => name))).toEqual([])
  })

  it('mentions every Raft scenario', () => {
    const ofRaft = scenarios.map(({ name }) => name).filter((name) => name.startsWith('raft-'))
    expect(ofRaft.length).toBeGreaterThan(20)
    expect(untold(ofRaft)).toEqual([])
  })

  it('mentions every invariant', () => {
    expect(untold(raftInvariants.map(({ name }) => name))).toEqual([])
  })
})
