import { type ChildProcess, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EXIT_WHEN_DONE_SCRIPT, HAS_PROCESS_GROUPS, STARTED_BY } from './end-runner.js'
import { HOLD_TIMERS_SCRIPT } from './hold-timers.js'
import type { LaunchCommand } from './launch.js'

/** Starts a test runner that ends with this process. @param folder - a temporary folder for its preloaded module */
export function startRunner(
  { cwd, args, inherited }: LaunchCommand,
  folder: string,
  variables: Readonly<Record<string, string>>,
  output: 'pipe' | 'ignore',
): ChildProcess {
  const preload = join(folder, 'hold-timers.cjs')
  writeFileSync(preload, HOLD_TIMERS_SCRIPT + EXIT_WHEN_DONE_SCRIPT)
  // Remove the variables of an outer test runner.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(VITEST(_MODE|_\w+_ID)?|JEST_WORKER_ID|NODE_TEST_CONTEXT)$/.test(name),
    ),
  )
  const options = [`--require=${preload}`, ...inherited].map((one) => JSON.stringify(one))
  return spawn(process.execPath, args, {
    cwd,
    env: {
      ...env,
      ...variables,
      [STARTED_BY]: String(process.pid),
      NODE_OPTIONS: [env.NODE_OPTIONS ?? '', ...options].join(' '),
    },
    detached: HAS_PROCESS_GROUPS,
    stdio: ['ignore', output, output],
  })
}
