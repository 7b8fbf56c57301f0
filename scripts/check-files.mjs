// Checks the format, lint rules, types and import rules of some files, in seconds.
import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { CODE, importGraph, onCyclesWith } from './import-graph.mjs'

/** The programs of tests, which tsconfig.json excludes. */
const UNTYPED =
  /^(test\/(hosting\/node(\/like-node)?|services\/races)|servers\/[^/]+\/test)\/(programs|probes)\//
const LINT = 'oxlint/bin/oxlint --config oxlint.config.mjs --no-error-on-unmatched-pattern'
/** The largest number of unchanged files that are checked because they import a changed one. */
const MOST_IMPORTERS = 100

/** Runs a tool on files, and prints its output if it fails. @param {string} name @param {string} command @param {string[]} files @returns {Promise<boolean>} */
function check(name, command, files) {
  const present = [...new Set(files)].filter((file) => existsSync(file))
  if (present.length === 0) return Promise.resolve(true)
  const args = [...`node_modules/${command}`.split(' '), ...present]
  return new Promise((resolve) =>
    execFile(process.execPath, args, { maxBuffer: Infinity }, (error, stdout, stderr) => {
      console.log(
        `${error ? 'FAILED' : 'passed'}  ${name}: ${present.length} ${present.length === 1 ? 'file' : 'files'}`,
      )
      if (error) console.log(stdout + stderr)
      resolve(!error)
    }),
  )
}

/**
 * Returns whether the files pass. Types are also checked in their direct importers.
 *
 * @param {string[]} changed - paths from the root, which must be the working directory
 * @param {string[]} files - all files of the project
 */
export async function checkFiles(changed, files) {
  const code = changed.filter((file) => CODE.test(file))
  // Deleted files stay in the graph, so that their importers are found.
  const all = [...code, ...files].filter((file) => CODE.test(file))
  const graph = importGraph(
    new Map(all.map((file) => [file, existsSync(file) ? readFileSync(file, 'utf8') : ''])),
  )
  const importersOf = (/** @type {string[]} */ files) =>
    [...new Set(files.flatMap((file) => graph.importers.get(file) ?? []))].filter(
      (file) => !code.includes(file),
    )
  const linted = [...code, ...importersOf(code).slice(0, MOST_IMPORTERS)]
  const results = await Promise.all([
    check('format', 'oxfmt/bin/oxfmt --check --no-error-on-unmatched-pattern', changed),
    // The linter computes the types anyway, so it reports their errors in less time than an incremental tsc.
    check(
      'lint and types',
      `${LINT} --type-check`,
      linted.filter((file) => !UNTYPED.test(file)),
    ),
    check(
      'lint of test programs',
      LINT,
      code.filter((file) => UNTYPED.test(file)),
    ),
    // It parses only the files that it is given, so it needs all files of a cycle.
    check(
      'import rules',
      'dependency-cruiser/bin/dependency-cruise.mjs --config dependency-cruiser.config.mjs --do-not-follow .',
      [
        ...code,
        ...code.flatMap((file) => onCyclesWith(file, graph)),
        ...importersOf(code.filter((file) => !existsSync(file))),
      ],
    ),
  ])
  return results.every(Boolean)
}
