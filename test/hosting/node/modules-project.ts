import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { invariant, run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'

export type Files = Readonly<Record<string, string>>

export function write(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
}

/** Writes a project that is removed after the test. Returns its folder. */
export function project(files: Files): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-modules-')))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  write(folder, files)
  return folder
}

/** Runs the first of these files as a program. Returns its exports, and the messages of violations. */
export async function outcomeOf(files: Files): Promise<{ exports: object; violations: string[] }> {
  let exports = {}
  const look = invariant<{ exports?: object }>('look', () => ({ process }) => {
    exports = { ...exports, ...process?.exports }
  })
  const servers = programs({ main: join(project(files), Object.keys(files)[0]) })
  const { violations } = await run(scenario({ name: 'modules', servers, duration: 10, checks: [look] }), {
    seed: 1,
  })
  return { exports, violations: violations.map(({ message }) => message) }
}

/** Returns the exports of the first of these files, which must run without an error. */
export async function exportsOf(files: Files): Promise<object> {
  const [[main, text]] = Object.entries(files)
  const { exports, violations } = await outcomeOf({
    ...files,
    [main]: `${text}\n;setInterval(() => {}, 1000)`,
  })
  expect(violations).toEqual([])
  return exports
}
