import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import testProcess from 'node:process'
import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { cluster } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'
import { of, type Start } from './members.js'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'copies-')))
const require = createRequire(import.meta.url)
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => vi.restoreAllMocks())

function write(path: string, code: string): string {
  const file = join(folder, path)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, code)
  return file
}

/** Returns the error of a test, or an empty string if it passes. */
const findError = (start: Start, untested: string[] = []): Promise<string> =>
  assertPasses(of(cluster(start, { count: 2 }), { duration: 50, untested }), { seeds: 1, store: false }).then(
    () => '',
    (error: Error) => error.message,
  )

describe("the test's copy of a module that members load", () => {
  const CODE = `let level = 1, count = 0
exports.defaults = { timeout: 1 }
exports.setLevel = (value) => { level = value }
exports.next = () => (count = count + 1)`
  const using =
    (file: string): Start =>
    async ({ loadModule }) =>
      void (await loadModule<any>(file)).next()

  it.each<[string, (copy: any) => unknown]>([
    ['defaults.timeout', (copy) => (copy.defaults.timeout = 2)],
    ['level', (copy) => copy.setLevel(2)],
    ['next', (copy) => vi.spyOn(copy, 'next')],
  ])('causes an error if the test changes %s of a package', async (path, change) => {
    const file = write(`node_modules/${path}/index.js`, CODE)
    change(require(file))
    expect(await findError(using(file))).toContain(`has changed ${path} of`)
    expect(await findError(using(file), [`test-module-changed:${path}`])).toBe('')
  })

  it('causes no error for a counter of a package that the test and the members use', async () => {
    const file = write('node_modules/counter/index.js', CODE)
    for (let i = 0; i < 3; i++) require(file).next()
    expect(await findError(using(file))).toBe('')
  })

  it('causes no error for a counter of the project that the test and the members use', async () => {
    const file = write('counter.cjs', CODE)
    for (let i = 0; i < 3; i++) require(file).next()
    expect(await findError(using(file))).toBe('')
  })

  it('is not created if only the members load the package', async () => {
    const file = write('node_modules/unloaded/index.js', CODE)
    await findError(using(file))
    expect(require.cache[file]).toBeUndefined()
  })

  it('causes an error if the test changes a module with more than 60 exports', async () => {
    const file = write('many.cjs', `for (let i = 0; i < 70; i++) exports['n' + i] = i\n${CODE}`)
    require(file).setLevel(2)
    expect(await findError(using(file))).toContain('has changed level of')
  })
})

describe('a cluster member', () => {
  it.each([
    [
      'a local class with a closure',
      'export const create = (id) => new (class Vote { owner() { return id } })()',
      true,
    ],
    ['a local class without a closure', 'export const create = () => new (class Vote { term = 1 })()', false],
    [
      'a top-level class',
      'let id; class Vote { at() { return id } }; export const create = () => new Vote()',
      false,
    ],
  ])(
    'gets an error for sending an instance only if its class captures local variables: %s',
    async (name, code, isShared) => {
      const file = write(`${name}.mjs`, code)
      const error = await findError(async ({ loadModule, id, peers, send, onMessage }) => {
        const { create } = await loadModule<any>(file)
        onMessage(() => {})
        setTimeout(() => send(peers[0], create(id)), 5)
      })
      expect(error.includes('local to a function')).toBe(isShared)
    },
  )

  it("gets an error for adding a listener to the test's process object, but not to its own", async () => {
    const listener = (): void => {}
    onTestFinished(() => {
      while (testProcess.listeners('exit').includes(listener)) testProcess.off('exit', listener)
    })
    expect(await findError(() => void process.on('exit', listener))).toBe('')
    expect(await findError(() => void testProcess.on('exit', listener))).toContain(
      'statically imported node:process',
    )
  })
})
