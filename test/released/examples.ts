import { readFileSync } from 'node:fs'
import { root } from '../../scripts/entries.mjs'
import type { Snippet } from '../snippets.js'

interface Example extends Snippet {
  /** Those marked `typescript` need a project, a server or a test runner. So they are only compiled. */
  readonly language: 'ts' | 'typescript'
  /** The errors that the compiler reports with the release itself, each as its line and code. */
  readonly typeErrors?: readonly string[]
}

/** The examples that no longer work, each as `'FILE:LINE': 'reason'`. `docs/reference/upgrading.md` must list the break. */
const EXCEPTIONS: Record<string, string> = {}

/** The whole programs in the pages and comments of 2834dd13. */
export const releasedExamples = readFileSync(`${root}test/released/examples-2834dd13.jsonl`, 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Example)
  .filter(({ file, line }) => !(`${file}:${line}` in EXCEPTIONS))
