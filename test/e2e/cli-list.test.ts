import { rmSync } from 'node:fs'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, objects, warm as seedbed } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

describe('the seedbed command', () => {
  it.concurrent.each([[], ['list'], ['run'], ['replay'], ['mutants'], ['check'], ['explore']])(
    'prints usage and examples for --help (subcommand: %s)',
    async (...command) => {
      const { code, stdout, stderr } = await seedbed([...command, '--help'], cwd)
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      expect(stdout).toContain(`Usage: seedbed ${command.join('')}`.trim())
      if (['', 'run'].includes(command.join(''))) expect(stdout).not.toMatch(/.{101}/)
      if (command.length > 0) expect(stdout).toMatch(/Examples:\n {2}seedbed /)
    },
  )

  it.concurrent('prints usage on stderr if no subcommand is given', async () => {
    const { code, stdout, stderr } = await seedbed([], cwd)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toContain('Usage: seedbed')
  })

  it.concurrent('prints its version for --version', async () => {
    expect((await seedbed(['--version'], cwd)).stdout).toMatch(/^\d+\.\d+\.\d+\+[\da-f]{8}\n$/)
  })
})

describe('seedbed list', () => {
  it.concurrent('lists scenarios and models, and counts mutants by family', async () => {
    const { code, stdout } = await seedbed(['list'], cwd)
    expect(code).toBe(0)
    expect(stdout).toMatch(/^Begin with these.*\n {2}paxos \(\d+\) +paxos-/)
    expect(stdout).toMatch(/^ {2}raft \(\d+\) +raft-kv raft-plain /m)
    expect(stdout).not.toMatch(/.{101}/)
  })

  it.concurrent('prints the details of the scenarios and models given as arguments', async () => {
    const { code, stdout } = await seedbed(['list', 'raft-kv', 'paxos'], cwd)
    expect(code).toBe(0)
    expect(stdout).toMatch(/^raft-kv$/m)
    expect(stdout).toMatch(/set +servers=5 .*operations=50/)
    expect(stdout).toMatch(/reaches +leader change/)
    expect(stdout).toMatch(/^paxos \(explore\)$/m)
    expect(stdout).toMatch(/^ {2}hides-accepted · d1 · paxos-registers · /m)
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80)
  })

  it.concurrent('rejects unknown names, and suggests a similar one', async () => {
    const { code, stderr } = await seedbed(['list', 'raft-vk'], cwd)
    expect(code).toBe(2)
    expect(stderr).toMatch(/"raft-vk" is not a scenario.*did you mean "raft-kv"\?/)
  })

  it.concurrent('prints one JSON object per line with --json, for the same items as the text output', async () => {
    const lines = objects(await seedbed(['list', '--json'], cwd))
    expect(lines[0]).toMatchObject({ scenario: 'raft-kv', parameters: { servers: 5 } })
    expect(lines[0].checks).toContain('linearizable')
    const raft = lines.find(({ family }) => family === 'raft')
    expect(raft.mutants).toContain('votes-twice')
    const { stdout } = await seedbed(['list'], cwd)
    const names = lines.map(({ scenario, model, family }) => scenario ?? model ?? family)
    expect(stdout.split(/\s+/)).toEqual(expect.arrayContaining(names))
  })
})
