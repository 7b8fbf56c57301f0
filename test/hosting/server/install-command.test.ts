import { expect, it, vi } from 'vitest'
import { postgres } from 'seedbed/postgres'
import { installCommand } from '../../../src/hosting/server/installed/install-command.js'

const packages = { apt: 'db', brew: 'db@1', conda: 'db=1' }

it.each([
  ['linux', true, 'install it with `sudo apt install db` or `conda install -c conda-forge db=1`'],
  ['linux', false, 'install it with `conda install -c conda-forge db=1`'],
  ['darwin', false, 'install it with `brew install db@1` or `conda install -c conda-forge db=1`'],
  ['win32', false, 'installed servers do not run on Windows: use WSL or a Linux container'],
])('names the commands of %s (apt: %s)', (platform, hasApt, remedy) => {
  expect(installCommand(packages, platform, hasApt)).toBe(remedy)
})

it('names the version of a missing server', ({ onTestFinished }) => {
  vi.stubEnv('SEEDBED_POSTGRES', 'none')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(() => postgres({ server: true })).toThrow('no PostgreSQL 12 or later was found')
  expect(() => postgres({ server: 16 })).toThrow(/no PostgreSQL 16 was found: .*(postgresql=16|Windows)/)
})
