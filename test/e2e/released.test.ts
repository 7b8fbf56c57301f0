// @module-tag long
import { copyFileSync, cpSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { folder, objects, warm } from './command.js'
import { UserProject } from './user-project.js'

const released = join(root, 'test/released')
const read = (...path: string[]) => readFileSync(join(released, ...path), 'utf8')

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

describe.each(['help', 'help-924e5bdf'])('released: the command in %s', (pages) => {
  const commands = readdirSync(join(released, pages)).map((file) => file.replace(/\.txt$/, ''))

  it.concurrent.each(commands)('%s still has every option', async (command) => {
    const optionsOf = (help: string) => help.match(/^ {2}(?:-\w, )?--[\w-]+/gm) ?? []
    const { stdout } = await warm(command === 'seedbed' ? ['--help'] : [...command.split('-'), '--help'], cwd)
    expect(optionsOf(stdout)).toEqual(expect.arrayContaining(optionsOf(read(pages, `${command}.txt`))))
  })
})

describe('released: stored files (`sim-test.test.ts` runs a regression file)', () => {
  it.concurrent('a journal of format 1 opens, and its campaign continues', async () => {
    copyFileSync(join(released, 'journal'), join(cwd, 'journal'))
    const printed = await warm(['run', 'raft-kv', '--seeds', '52', '--resume', 'journal', '--json'], cwd)
    expect(printed.code).toBe(0)
    expect(objects(printed)[0]).toMatchObject({ runs: 52, known: 40, passed: 52, strategy: 'portfolio-1' })
    const last = JSON.parse(readFileSync(join(cwd, 'journal'), 'utf8').trim().split('\n').at(-1)!) as object
    // The present portfolio gives this seed to a generator.
    expect(last).toMatchObject({ seed: 51, strategy: 'swarm' })
  })

  it.concurrent('a journal of 924e5bdf continues', async () => {
    copyFileSync(join(released, 'journal-924e5bdf'), join(cwd, 'third'))
    const printed = await warm(['run', 'raft-kv', '--seeds', '42', '--resume', 'third', '--json'], cwd)
    expect(objects(printed)[0]).toMatchObject({ runs: 42, known: 40, passed: 42 })
  })

  it.concurrent('a journal of the second portfolio continues with it', async () => {
    const [header] = readFileSync(join(released, 'journal'), 'utf8').split('\n')
    writeFileSync(join(cwd, 'second'), `${JSON.stringify({ ...JSON.parse(header), portfolio: 2 })}\n`)
    const args = ['run', 'raft-kv', '--from', '23', '--seeds', '1', '--resume', 'second', '--json']
    expect(objects(await warm(args, cwd))[0]).toMatchObject({ passed: 1, strategy: 'portfolio-2' })
    expect(readFileSync(join(cwd, 'second'), 'utf8')).toContain('"digest":"4c3ed389e72c6ee7"')
  })
})

describe('released: a project of 924e5bdf', () => {
  const project = new UserProject()
  // Its program needs the compiler, which is an optional dependency.
  symlinkSync(join(root, 'node_modules/@swc'), join(project.folder, 'node_modules/@swc'))
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
  beforeEach(() => cpSync(join(released, 'fixtures/project'), project.folder, { recursive: true }))
  const seedbed = (args: string) => project.shell(`node_modules/.bin/seedbed ${args}`)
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
