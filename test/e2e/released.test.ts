import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, objects, warm } from './command.js'
import { optionsSuite, released } from './released-files.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

optionsSuite('core')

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

  // 22554bad wrote the same bytes as 924e5bdf.
  it.concurrent.each(['journal-924e5bdf', 'journal-2834dd13', 'journal-9d0333df', 'journal-abd0ec63'])(
    '%s continues',
    async (journal) => {
      copyFileSync(join(released, journal), join(cwd, journal))
      const printed = await warm(['run', 'raft-kv', '--seeds', '42', '--resume', journal, '--json'], cwd)
      expect(objects(printed)[0]).toMatchObject({ runs: 42, known: 40, passed: 42 })
    },
  )

  it.concurrent('a journal of the second portfolio continues with it', async () => {
    const [header] = readFileSync(join(released, 'journal'), 'utf8').split('\n')
    writeFileSync(join(cwd, 'second'), `${JSON.stringify({ ...JSON.parse(header), portfolio: 2 })}\n`)
    const args = ['run', 'raft-kv', '--from', '23', '--seeds', '1', '--resume', 'second', '--json']
    expect(objects(await warm(args, cwd))[0]).toMatchObject({ passed: 1, strategy: 'portfolio-2' })
    expect(readFileSync(join(cwd, 'second'), 'utf8')).toContain('"digest":"4c3ed389e72c6ee7"')
  })

  it.concurrent('a journal of the third portfolio continues with it', async () => {
    const [header] = readFileSync(join(released, 'journal'), 'utf8').split('\n')
    writeFileSync(join(cwd, 'aimed'), `${JSON.stringify({ ...JSON.parse(header), portfolio: 3 })}\n`)
    const args = ['run', 'raft-kv', '--from', '29', '--seeds', '1', '--resume', 'aimed', '--json']
    expect(objects(await warm(args, cwd))[0]).toMatchObject({ passed: 1, strategy: 'portfolio-3' })
    expect(readFileSync(join(cwd, 'aimed'), 'utf8')).toContain('"digest":"faafe2b80d37cbfb"')
  })
})
