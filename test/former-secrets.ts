// A setup file that forgets the former values of variables after each test file. The filter keeps concealing them, and files share a process.
import { afterAll } from 'vitest'
import { shareAcrossCopies } from '../src/engine/input/copies.js'
import { readEnvironment } from '../src/runs/secrets/variables.js'

afterAll(() => {
  readEnvironment()
  const known = shareAcrossCopies('secret-variables', { withoutSource: new Map(), version: 0 })
  if (known.withoutSource.size > 0) known.version++
  known.withoutSource.clear()
})
