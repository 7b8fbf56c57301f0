import { runInThisContext } from 'node:vm'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, programs } from 'seedbed/node'
import { formatLoadingHint } from '../../../src/hosting/node/member-modules/load-times.js'
import { readModuleRequest } from '../../../src/hosting/node/member-modules/module-request.js'
import { estimateWork } from '../../../src/runs/run/work.js'
import * as counter from './fixtures/modules/shared-counter.js'
import { alone, notesOf, of, ran } from './members.js'

const path = (name: string) => `./fixtures/modules/${name}`
const loading = (files: string[], replace?: Record<string, string | object>) =>
  cluster(
    async ({ loadModule, note }) => {
      for (const file of files) note('got', (await loadModule(path(file))).folder)
    },
    { count: 1, replace },
  )
const gapsOf = async (servers: Parameters<typeof ran>[0]) =>
  ((await ran(servers)).idle ?? []).map(({ code }) => code)

describe('the cluster option "replace"', () => {
  it("replaces every import of the file except the replacement's own, and no other file with that name", async () => {
    const servers = loading(['a/name', 'a/index.js', 'b/index.js'], {
      [path('a/name.js')]: path('wrapper.js'),
    })
    expect(await notesOf(servers)).toEqual(['wrapped a', 'wrapped a', 'b'])
    expect(await gapsOf(servers)).toEqual([])
  })

  it.each([
    [['a/index.js'], ['wrapped a'], []],
    [['b/name.js'], ['b'], ['replacement-unused']],
    [[], [], ['replacement-unused']],
  ])(
    'matches an unresolvable path by its text: loading %j yields %j with the gaps %j',
    async (files, notes, gaps) => {
      const servers = loading(files, { './name.js': path('wrapper.js') })
      expect([await notesOf(servers), await gapsOf(servers)]).toEqual([notes, gaps])
    },
  )

  it.each([
    ['b/index.js', 'and other files'],
    ['a/name.js', 'only some imports'],
  ])('rejects a key that matches by its text, if %s is loaded too', async (other, text) => {
    await expect(ran(loading(['a/index.js', other], { './name.js': path('wrapper.js') }))).rejects.toThrow(
      text,
    )
  })

  describe('with a key that names a file, and is also the text of an import of another file', () => {
    const replace = { [path('a/name.js')]: { folder: 'given' } }

    it.each([[['namesake.mjs']], [['a/name.js', 'namesake.mjs']]])(
      'is a mistake if %j is loaded',
      async (files) => {
        await expect(ran(loading(files, replace))).rejects.toThrow(/replace.* names a/)
      },
    )

    it('is a mistake if the named file is imported after the other was replaced', async () => {
      await expect(ran(loading(['namesake.mjs', 'a/name.js'], replace))).rejects.toThrow('is ambiguous')
    })
  })

  it.each([
    ['CommonJS exports', { size: 1 }],
    ['the namespace of CommonJS exports', { default: { size: 1 } }],
    ['an ES namespace', { default: {}, size: 1 }],
  ])('provides %s to both import and require', async (_, given) => {
    const servers = cluster(
      async ({ loadModule, note }) =>
        note('got', [
          (await loadModule('shared-package')).size,
          (await loadModule(path('requires.cjs'))).folder.size,
        ]),
      { count: 1, replace: { 'shared-package': given } },
    )
    expect(await notesOf(servers)).toEqual([[1, 1]])
  })

  it('fails a campaign if a shared module carries data between members', async () => {
    const servers = cluster(
      async ({ loadModule, note }) => note('id', (await loadModule('counter')).next()),
      {
        replace: { counter },
      },
    )
    const { result } = await judgeCampaign(of(servers), { seeds: 2 })
    expect(result.failures[0].violations[0]).toMatchObject({
      check: 'shared-state',
      message: expect.stringContaining('instead of a static import or the option replace'),
    })
  })

  it('rejects a promise as a replacement, and an object as a replacement in programs()', () => {
    expect(() => loading([], { zod: Promise.resolve({}) })).toThrow('cluster.replace.zod')
    expect(() => programs({ app: path('wrapper.ts') }, { replace: { zod: {} as never } })).toThrow(
      'only cluster(function)',
    )
  })
})

describe('loadModule', () => {
  it('provides import.meta.env and ?raw imports', async () => {
    expect(await notesOf(loading(['vite.mjs']))).toEqual([['test', 'n1', "export const folder = 'a'"]])
  })

  it('follows vi.stubEnv, keeps assignments to import.meta.env, and keeps a #! line in ?raw', async () => {
    onTestFinished(() => void vi.unstubAllEnvs())
    const rest = ['yes', 'yes', '#!/bin/sh']
    const inProduction = cluster(
      async ({ loadModule, note }) => note('got', (await loadModule(path('vite-env.mjs'))).folder),
      { count: 1, env: { NODE_ENV: 'production' } },
    )
    expect(await notesOf(inProduction)).toEqual([[true, false, ...rest]])
    expect(await notesOf(loading(['vite-env.mjs']))).toEqual([[false, true, ...rest]])
    vi.stubEnv('PROD', true)
    expect(await notesOf(loading(['vite-env.mjs']))).toEqual([[true, true, ...rest]])
    expect(process.env.ASSIGNED).toBeUndefined()
  })

  it('has no import.meta.env outside vitest, and says so if that makes a member fail', async () => {
    const servers = alone(({ loadModule }) => {
      // Only this member loses the global.
      Reflect.deleteProperty(globalThis, '__vitest_worker__')
      return loadModule(path('vite.mjs'))
    })
    expect((await ran(servers)).violations[0].message).toContain('exists only in vitest')
  })

  it('rejects .then in the import arrow, even if it makes the run fail', async () => {
    const servers = alone(async ({ loadModule }) =>
      (await loadModule(() => import('./fixtures/modules/counter.js').then(({ next }) => next)))(),
    )
    await expect(ran(servers)).rejects.toThrow('is never called')
  })

  it.each([
    `import("a").then(s=>{const e="default";return s[e]&&typeof s[e]=="object"&&"__esModule"in s[e]?s[e]:s})`,
    `Promise.resolve().then(() => jitiImport("a").then((m) => _interopRequireWildcard(m)))`,
    `Promise.resolve().then(() => __importStar(require("a")))`,
  ])("distinguishes a compiler-generated .then from the user's in %s", (code) => {
    const isRejected = (body: string) =>
      readModuleRequest(runInThisContext(`() => ${body}`), readModuleRequest).mistake !== undefined
    expect([isRejected(code), isRejected(`${code}.then((m) => m.Raft)`)]).toEqual([false, true])
  })

  it('raises the estimated cost of a run for each loaded module', async () => {
    const [one, two] = [await ran(loading(['a/name.js'])), await ran(loading(['a/index.js']))]
    expect(estimateWork(two, false)).toBeGreaterThan(estimateWork(one, false))
  })

  it("names the costly packages and the saving, only if it is a sixth of the test's duration", () => {
    const times = new Map([
      ['ms', 100],
      ['zod/v4', 5000],
    ])
    expect(formatLoadingHint(times, 10_000)).toMatch(/5 of 10 s.*replace: \{ 'zod\/v4': zodV4 \}/s)
    expect(formatLoadingHint(times, 40_000)).toBeUndefined()
    times.set('yjs', 2000)
    expect(formatLoadingHint(times, 40_000)).toMatch(/7 of 40 s.*replace: \{ 'zod\/v4': zodV4, yjs \}/s)
  })
})

it('the option replace applies its other keys to the imports of a replacement', async () => {
  const replace = { [path('b/name.js')]: path('wrapper.js'), [path('a/name.js')]: { folder: 'given' } }
  expect(await notesOf(loading(['b/name.js'], replace))).toEqual(['wrapped given'])
})
