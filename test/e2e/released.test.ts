import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { folder, objects, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const released = join(root, 'test/released')

describe('seedbed run --resume with a journal from an earlier release', () => {
  it.concurrent('continues a campaign from journal format 1', async () => {
    copyFileSync(join(released, 'journal'), join(cwd, 'journal'))
    const printed = await warm(['run', 'raft-kv', '--seeds', '52', '--resume', 'journal', '--json'], cwd)
    expect(printed.code).toBe(0)
    expect(objects(printed)[0]).toMatchObject({ runs: 52, known: 40, passed: 52, strategy: 'portfolio-1' })
    const last = JSON.parse(readFileSync(join(cwd, 'journal'), 'utf8').trim().split('\n').at(-1)!) as object
    // The present portfolio gives this seed to a generator.
    expect(last).toMatchObject({ seed: 51, strategy: 'portfolio-1', plannedBy: 'swarm' })
  })

  // 22554bad wrote the same bytes as 924e5bdf.
  it.concurrent.each([
    'journal-924e5bdf',
    'journal-2834dd13',
    'journal-9d0333df',
    'journal-abd0ec63',
    'journal-684f63f6',
    'journal-be962ecb',
    'journal-2.0.0',
    'journal-3.0.0',
  ])('skips the seeds recorded in %s, and runs the rest', async (journal) => {
    copyFileSync(join(released, journal), join(cwd, journal))
    const args = ['run', 'raft-kv', '--seeds', '42', '--workers', '1', '--resume', journal, '--json']
    const printed = await warm(args, cwd)
    expect(objects(printed)[0]).toMatchObject({ runs: 42, known: 40, passed: 42 })
  })

  it.concurrent.each([
    [2, '23', '4c3ed389e72c6ee7'],
    [3, '29', 'faafe2b80d37cbfb'],
    [5, '23', 'e2b7f8dcfc4ff4ae'],
  ])('keeps the recorded search strategy portfolio-%i', async (portfolio, seed, digest) => {
    const strategy = `portfolio-${portfolio}`
    const [header] = readFileSync(join(released, 'journal'), 'utf8').split('\n')
    writeFileSync(join(cwd, strategy), `${JSON.stringify({ ...JSON.parse(header), portfolio })}\n`)
    const args = ['run', 'raft-kv', '--from', seed, '--seeds', '1', '--resume', strategy, '--json']
    expect(objects(await warm(args, cwd))[0]).toMatchObject({ passed: 1, strategy })
    expect(readFileSync(join(cwd, strategy), 'utf8')).toContain(`"digest":"${digest}"`)
  })
})
