// @module-tag long
import { rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, inject, it } from 'vitest'
import { endless, folder, seedbed } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const counter = (limits: string): string => `import { scenario } from 'seedbed'
class Counter {
  count = 0
  constructor(env) {
    this.env = env
  }
  start() {
    if (this.env.id === 'n1') this.env.setTimer('ask', 10)
  }
  timeout() {
    this.env.send('n2', { type: 'countTo', n: 3 })
  }
  receive(message) {
    this.countTo(message.n)
  }
  countTo(n) {
    while (this.count !== n + 0.5) this.count = (this.count + 1) % 10
  }
}
export default scenario({
  name: 'endless',
  servers: { count: 2, process: (env) => new Counter(env) },
  duration: 100,
  checks: [],
  defaultChecks: false,
  limits: ${limits},
})
`

// Node itself loads this file, so its steps are not counted.
writeFileSync(join(cwd, 'endless.mjs'), counter('{}'))
symlinkSync(join(inject('project'), 'node_modules'), join(cwd, 'node_modules'))
writeFileSync(join(cwd, 'counted.ts'), counter('{ steps: 1e6 }'))

describe('a handler that takes too many steps', { timeout: 60_000 }, () => {
  it('fails each seed of a campaign, and is shrunk and replayed', async () => {
    const sentence = 'n2 does not return from the loop at counted.ts:17'
    const campaign = await seedbed(['run', 'counted.ts', '--seeds', '3', '--json'], cwd)
    expect([campaign.code, JSON.parse(campaign.stdout)]).toMatchObject([1, { runs: 3, failed: 3 }])
    expect(campaign.stdout).toContain(sentence)
    const replay = await seedbed(['replay', 'seedbed-failures/endless-seed-0.json'], cwd)
    expect(replay.code).toBe(1)
    expect(replay.stdout).toContain('handlers-return')
  })
})

describe('a handler that loops for ever in code whose steps are not counted', { timeout: 60_000 }, () => {
  it.each([[['--seed', '7']], [['--seeds', '3', '--from', '7', '--workers', '1']]])(
    'is told of, with its seed, node and event: %s',
    async (args) => {
      const told = await endless(['run', 'endless.mjs', ...args], cwd)
      expect(told).toMatch(/seed 7 of \S*endless\S* has run for 0\.5 s and has not ended/)
      expect(told).toContain('n2 handles receive({"type":"countTo","n":3},"n1"), and is in countTo')
    },
  )

  it('in another thread is reported with its seed', async () => {
    const told = await endless(['run', 'endless.mjs', '--seeds', '2', '--from', '7', '--workers', '2'], cwd)
    expect(told).toMatch(/seed 7 of \S*endless.* --seed 7` shows its position/)
  })

  it.each([[['--seed', '7']], [['--seeds', '2', '--workers', '2']]])(
    'is waited for as long as it makes sense: %s',
    async (args) => {
      const { code, stdout, stderr } = await seedbed(['run', 'endless.mjs', ...args], cwd, {
        SEEDBED_PATIENCE: 'a while',
      })
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
      expect(stderr).toBe('seedbed: SEEDBED_PATIENCE: "a while" is not a whole number from 1 to 86400000\n')
    },
  )
})
