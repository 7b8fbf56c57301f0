import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { run, type RunResult, scenario, seconds, type Servers } from 'seedbed'
import { TESTED, TESTED_RANGE } from '../../../src/hosting/go/internals.js'

// Tests never download anything.
Object.assign(process.env, { GOPROXY: 'off', GOTOOLCHAIN: 'local' })

/** The command that seedbed uses. */
export const go = process.env.SEEDBED_GO || 'go'

/** Returns a setting of a Go installation, or an empty text if there is none. */
export const settingOf = (command: string, name: string): string =>
  spawnSync(command, ['env', name], { encoding: 'utf8', timeout: 60_000 }).stdout?.trim() ?? ''

const version = /\d+\.\d+/.exec(settingOf(go, 'GOVERSION'))?.[0]

export const hasGo =
  version !== undefined && (TESTED.includes(version) || process.env.SEEDBED_UNTESTED_GO === '1')
if (!hasGo) console.warn(`Tests of Go programs are skipped: ${TESTED_RANGE} is not in PATH or SEEDBED_GO.`)

/** The time limit of a test that may have to compile Go's standard library, ms. */
export const COLD = 300_000

export const folderOf = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))

/** Runs servers without faults. Returns the result, and the lines that they have written. */
export async function output(servers: Servers, seed = 1): Promise<RunResult & { readonly lines: string[] }> {
  const calm = scenario({ name: 'go', servers, duration: seconds(6000), checks: [] })
  const result = await run(calm, { seed, quiet: true, trace: true })
  return { ...result, lines: linesOf(result) }
}

export const linesOf = ({ trace }: RunResult): string[] =>
  [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
