// Divides the test files into lanes by their paths, and lists the files of `npm test`. See test/README.md.
import { readFileSync } from 'node:fs'
import { root } from './entries.mjs'

/** The four named protocols, and the folders that they build on. */
const NAMED =
  'protocols/(raft|paxos|multi-paxos|two-phase-commit|circuit-breaker|atomic-commit|common|journal|register|replicated-log|service|state-machines|view)/'

/** The end-to-end tests of verdicts, hidden effects, stored files and the contents of the package. */
const GUARANTEES =
  'test/e2e/(released\\.|(services/)?(.*verdicts|equivalent-programs|hidden-effects|shared-state|cli-secrets|cli-private-values|package)\\.)'

/** The first lane with a pattern for the beginning of a path has that file. All other files are in `core`. */
const PATTERNS = {
  core: [NAMED, GUARANTEES, 'test/hosting/cluster/'],
  outer: [
    '(servers|studio|protocols|scenarios)/',
    'test/(families|correct|tools/lab|tools/real|runs/explore/world)/',
    'test/(labs|split-votes|studio-links)\\.',
    'test/e2e/(cli-lab|cli-real|course-in-browser|growing-page|protocol-examples)\\.',
  ],
  services: ['test/(e2e/services|services|hosting)/'],
  command: ['test/(e2e|tools/cli|tools/report)/'],
}

/** `npm test` runs the tests of these files that do not have the tag `long`. */
const SHORT = [
  'test/(engine|checks)/',
  NAMED,
  'test/hosting/cluster/cluster-roles\\.',
  'test/runs/run/story/story-returned\\.',
  'test/tools/report/text/step-table\\.',
]

export const LANES = Object.keys(PATTERNS)

/** @param {string} file @param {string[]} patterns */
const matches = (file, patterns) => patterns.some((pattern) => new RegExp(`^${pattern}`).test(file))

/** Returns the lane of a test file. @param {string} file - its path from the root */
export const findLane = (file) =>
  Object.entries(PATTERNS).find(([, patterns]) => matches(file, patterns))?.[0] ?? 'core'

/**
 * Returns whether `npm test` loads a test file. A file with the tag `long` may import packages that `npm ci` does not install.
 *
 * @param {string} file - its path from the root
 */
export const isShort = (file) =>
  matches(file, SHORT) && !/^\/\/ @module-tag long$/m.test(readFileSync(root + file, 'utf8'))
