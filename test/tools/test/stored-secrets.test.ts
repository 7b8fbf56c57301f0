import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { inspect } from 'node:util'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { callers, ensure, type Env, type Scenario, scenario } from 'seedbed'
import { assertPasses } from 'seedbed/test'
import { ENV, findLeaks, SECRETS } from '../../made-up-secrets.js'

interface Login {
  readonly token: string
  readonly password: string | undefined
}

class Vault {
  readonly logins: string[] = []
  bytes: Buffer | undefined
  byToken: Record<string, unknown> = {}

  constructor(private readonly env: Env) {}

  serve(request: Login) {
    this.logins.push(request.token)
    this.bytes = Buffer.from(request.token)
    this.byToken = { [request.token]: request.password }
    this.env.log(`login ${JSON.stringify(request)}`)
    this.env.note('login', { ...request })
    for (const peer of this.env.peers) this.env.send(peer, { type: 'seen', ...request })
    return request.password
  }

  receive(): void {}
}

const createVault = (password: string | undefined) =>
  scenario({
    name: 'vault',
    parameters: { token: 'none' },
    build: ({ token }) => ({
      servers: { count: 2, process: Vault },
      clients: callers('n1', {
        count: 1,
        request: () => ({ f: 'login', token, password, shell: '${API_TOKEN}' }),
      }),
      duration: 1000,
      checks: [
        ensure<{ n1: Vault }>(
          'one-login',
          ({ n1 }) =>
            n1.logins.length < 2 ||
            `second login of ${n1.logins.join()} with ${Object.values(n1.byToken).join()}`,
        ),
      ],
    }),
  })

/** Hides the module of a scenario, so that a failure starts no thread. */
const homeless = (of: Scenario): Scenario => ({ ...of, options: (parameters) => of.options(parameters) })

const STORED = 'vault.test.js.seedbed.json'
const RUNS_FIRST = 'it was found before, and runs first'
const read = (file: string): string => readFileSync(file, 'utf8')
const readIds = () => read(STORED).match(/(?<="id":")\w+/g)

const home = process.cwd()
let printed: string[]
const createFolder = (): string => mkdtempSync(join(tmpdir(), 'seedbed-secrets-'))
beforeEach(() => {
  process.chdir(createFolder())
  writeFileSync('package.json', '{}')
  writeFileSync('vault.test.js', 'assertPasses()')
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => printed.push(String(text)) > 0)
  for (const name of ['log', 'warn', 'error'] as const)
    vi.spyOn(console, name).mockImplementation((text: string) => void printed.push(text))
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  const project = process.cwd()
  process.chdir(home)
  rmSync(project, { recursive: true })
})

/** Runs the test with these variables, and returns its output with its error. */
async function runWith(variables: Record<string, string>, report = false): Promise<string> {
  // With the same path, this would be a second test of the file, and not the next run of the first.
  const [before, project] = [process.cwd(), createFolder()]
  cpSync(before, project, { recursive: true })
  process.chdir(project)
  rmSync(before, { recursive: true })
  vi.unstubAllEnvs()
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  printed = []
  await assertPasses(homeless(createVault(variables.DB_PASSWORD)), {
    file: resolve('vault.test.js'),
    seeds: 3,
    parameters: { token: variables.API_TOKEN ?? 'none' },
    ...(!report && { report }),
  }).catch((error: unknown) => printed.push(inspect(error)))
  return printed.join('\n')
}

describe('the stored failure of a test', () => {
  it('runs with the current values of its secrets, and names one that is missing', async () => {
    await runWith(ENV)
    const ids = readIds()
    expect(ids).toHaveLength(1)
    expect(await runWith({ ...ENV, API_TOKEN: 'tok_rotated_0123456789' })).toContain(RUNS_FIRST)
    expect(readIds()).toEqual(ids)
    expect(await runWith({})).toMatch(/seedbed\.json#\w+: the variable API_TOKEN is not set/)
  })

  it('has no secret in the traits of its plan', async () => {
    await runWith({ API_TOKEN: 'plumLadderOtter', DB_PASSWORD: 'sunshine' }, true)
    for (const name of readdirSync('.', { recursive: true, encoding: 'utf8' }))
      if (statSync(name).isFile()) expect(read(name), name).not.toContain('plumLadder')
    expect(read(STORED)).toContain('"password":"${DB_PASSWORD}"')
    expect(await runWith(ENV)).toContain(RUNS_FIRST)
  })

  it('may have a secret, which the output does not show', async () => {
    await runWith({ API_TOKEN: 'k1', DB_PASSWORD: 'k2' })
    const stored = read(STORED).replaceAll('k1', SECRETS.API_TOKEN)
    expect(stored).toContain('"shell":"${API_TOKEN}"')
    writeFileSync(STORED, stored)
    const text = await runWith(ENV)
    expect(text).toContain(RUNS_FIRST)
    expect(findLeaks(text)).toEqual([])
  })
})
