import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { findRunnerLauncher, findSeedbedLauncher } from '../../../src/tools/files/launcher.js'

const BIN = { 'node_modules/.bin/seedbed': '' }
const DEPENDS = { 'app/package.json': { devDependencies: { seedbed: '1', vitest: '4' } } }
const requiring = (name: string) => ({ 'app/package.json': { devEngines: { packageManager: { name } } } })
const BY_PATH = /^node \S.*dist\/cli\/main\.js['"]?$/

/** Returns a caller in the folder `app` of a new folder with these files. */
function createCaller(files: Record<string, unknown>, hasPlugAndPlay: boolean) {
  const top = mkdtempSync(join(tmpdir(), 'seedbed-launcher-'))
  onTestFinished(() => rmSync(top, { recursive: true }))
  for (const [name, content] of Object.entries({ 'app/package.json': {}, ...files })) {
    mkdirSync(dirname(join(top, name)), { recursive: true })
    writeFileSync(join(top, name), JSON.stringify(content))
  }
  return { folder: join(top, 'app'), hasPlugAndPlay, prefix: join(top, 'global') }
}

it.each([
  ['a local installation above the folder', BIN, false, /^npx seedbed$/],
  ['a global installation', { 'global/bin/seedbed': '', 'global/seedbed': '' }, false, /^npx seedbed$/],
  ['the clone', { 'app/package.json': { name: 'seedbed' } }, false, /^npx seedbed$/],
  ['a dependency that is not installed', DEPENDS, false, BY_PATH],
  ['an installation in another workspace', { 'app/a/node_modules/.bin/seedbed': '' }, false, BY_PATH],
  ['a project that requires npm', { ...BIN, ...requiring('npm') }, false, /^npx seedbed$/],
  ['a project that requires pnpm', { ...BIN, ...requiring('pnpm') }, false, /^pnpm exec seedbed$/],
  ['a project that requires Bun', { ...BIN, ...requiring('bun') }, false, BY_PATH],
  ["Plug'n'Play", { ...BIN, ...DEPENDS }, true, /^yarn seedbed$/],
  ["Plug'n'Play in a workspace without the dependency", {}, true, /^yarn node .*main\.js/],
])('starts seedbed in %s', (_, files, hasPlugAndPlay, launcher) => {
  expect(findSeedbedLauncher(createCaller(files, hasPlugAndPlay))).toMatch(launcher)
})

it("starts test runners through Yarn under Plug'n'Play", () => {
  const caller = createCaller(DEPENDS, true)
  expect((['vitest', 'jest', 'node'] as const).map((name) => findRunnerLauncher(name, caller))).toEqual([
    'yarn vitest',
    'yarn run --top-level jest',
    'yarn node',
  ])
})
