import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { warm } from '../command.js'
import { UserProject } from '../user-project.js'

const released = join(root, 'test/released')

describe('released: a project of 924e5bdf', () => {
  const project = new UserProject()
  // Its program needs the compiler, which is an optional dependency.
  symlinkSync(join(root, 'node_modules/@swc'), join(project.folder, 'node_modules/@swc'))
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
  beforeEach(() => cpSync(join(released, 'fixtures/project'), project.folder, { recursive: true }))
  async function seedbed(args: string) {
    const { code, stdout, stderr } = await warm(args.split(' '), project.folder)
    return { code, text: stdout + stderr }
  }
  const acceptNothing = () => rmSync(join(project.folder, 'app.accepted-causes.txt'))
  const failed = { code: 1, text: expect.stringContaining('time went backwards') }

  it('its failure file replays', async () => {
    expect(await seedbed('replay seedbed-failures/app-seed-0.json')).toMatchObject(failed)
  })

  it('its accepted cause still matches', async () => {
    const campaign = 'run app.scenario.mjs --seeds 2 --workers 1 --no-shrink'
    expect(await seedbed(campaign)).toMatchObject({ code: 0 })
    acceptNothing()
    expect(await seedbed(campaign)).toMatchObject(failed)
  })

  it('its regression file fails its test', async () => {
    acceptNothing()
    const shown = await project.shell('node check.mjs')
    expect(shown).toMatchObject(failed)
    expect(shown.text).toContain('check.mjs.seedbed.json')
  })
})

const shared = join(root, '../shared/released')
const isPresent = existsSync(shared)
if (!isPresent) console.warn(`skipped: the outputs of all releases are missing at ${shared}`)

it.skipIf(!isPresent)('released: the outputs that test/released/ has no copy of still work', () => {
  const args = [join(import.meta.dirname, 'try-released.mjs'), shared, '--except', released]
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  expect(status, stdout + stderr).toBe(0)
})
