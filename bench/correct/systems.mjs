import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { createJiti } from 'jiti'
import { livenessSystems } from '../../test/correct/liveness-systems.mjs'

const fromRoot = (/** @type {string} */ file) => fileURLToPath(new URL(`../../${file}`, import.meta.url))
const [PROTOCOLS, SERVICES] = ['protocols', 'services'].map((name) => fromRoot(`test/correct/${name}.ts`))

/**
 * Runs the correct systems of test/correct with the command: each under plain `nemesis()`, and each service also with the defaults of `seedbed node`.
 *
 * @param {readonly string[]} only - the names of systems; empty for all
 * @param {{ from: number, seeds: number, workers: number }} values
 */
export async function runSystems(only, values) {
  const jiti = createJiti(import.meta.url, { nativeModules: ['seedbed'], tryNative: false })
  const cwd = fromRoot('build/correct')
  mkdirSync(cwd, { recursive: true })

  /**
   * @param {string} system
   * @param {string} faults
   * @param {string[]} command
   */
  function campaign(system, faults, command) {
    if (only.length > 0 && !only.includes(system)) return
    const options = Object.entries(values).flatMap(([name, value]) => [`--${name}`, String(value)])
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [fromRoot('dist/cli/main.js'), ...command, ...options],
      { cwd, encoding: 'utf8' },
    )
    const verdict = /^\S+ · (\w+ · .*runs passed[^·\n]*)/m.exec(stdout)?.[1]
    console.log(`${system.padEnd(22)}${faults.padEnd(14)}${verdict ?? `exit code ${status}`}`)
    if (status === 0) return
    console.error(stdout + stderr)
    process.exitCode = 1
  }

  for (const { name, file } of livenessSystems) campaign(name, 'nemesis()', ['run', file])

  /** @type {typeof import('../../test/correct/protocols.js')} */
  const protocols = await jiti.import(PROTOCOLS)
  for (const system of protocols.default.choices?.system.map(String) ?? [])
    campaign(system, 'nemesis()', ['run', PROTOCOLS, '--set', `system=${system}`])

  /** @type {typeof import('../../test/correct/services.js')} */
  const { systems } = await jiti.import(SERVICES)
  for (const [system, { files, server }] of Object.entries(systems)) {
    campaign(system, 'nemesis()', ['run', SERVICES, '--set', `system=${system}`])
    const paths = files.map((file) => fromRoot(`test/hosting/node/programs/correct/${file}`))
    const flags = [...(server ? ['--with', server] : []), ...(system === 'fails-fast' ? ['--may-exit'] : [])]
    campaign(system, 'seedbed node', ['node', ...paths, ...flags])
  }
}
