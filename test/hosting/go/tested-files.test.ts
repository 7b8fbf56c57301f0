import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { testedFiles } from '../../../src/hosting/go/tests/tested-files.js'

/** Returns the files with delays for the tests of the package `kv`. */
function delayed(packages: Record<string, Record<string, string>>, withShared = true): string[] {
  const root = mkdtempSync(join(tmpdir(), 'seedbed-tested-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const own = Object.entries(packages).map(([Name, files]) => {
    const Dir = join(root, Name)
    mkdirSync(Dir)
    for (const [name, text] of Object.entries(files)) writeFileSync(join(Dir, name), text)
    return { Name, ImportPath: Name, Dir, GoFiles: Object.keys(files) }
  })
  return testedFiles(join(root, 'kv'), own, withShared)
}

const service = {
  kv: { 'kv.go': 'import "store"\nvar s *store.Store', 'kv_test.go': 'import ("store"; "fake")' },
  store: { 'store.go': '' },
  fake: { 'fake.go': '' },
}

it('a package of the product has delays although a test imports it', () =>
  expect(delayed(service)).toEqual(['kv/kv.go', 'store/store.go']))

it('a stored failure keeps the files that it had', () =>
  expect(delayed(service, false)).toEqual(['kv/kv.go']))

it("a service's Raft has delays, but not the tester's network, encoding and library", () => {
  const lab = {
    kv: {
      'kv.go':
        'import (r "raft"; "rpc"; "gob"; "tester")\nvar e *rpc.End\nr.Make(); gob.New(); tester.Note()',
      'config.go': 'import ("testing"; "raft"; "rpc"; "gob"; "tester")\nrpc.MakeNetwork()',
    },
    raft: { 'raft.go': 'import "rpc"', 'config.go': 'import "testing"\nfunc config(t *testing.T)' },
    rpc: { 'rpc.go': 'import "gob"\ngob.New()' },
    gob: { 'gob.go': '' },
    tester: { 'config.go': 'import "testing"\nfunc Config(t *testing.T)', 'notes.go': '' },
  }
  expect(delayed(lab)).toEqual(['kv/kv.go', 'raft/raft.go'])
})
