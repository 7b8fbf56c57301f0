import { describe, expect, it } from 'vitest'
import {
  type Check,
  type Env,
  invariant,
  type Plan,
  type Process,
  run,
  type RunResult,
  scenario,
} from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { decisiveLines, runReport } from 'seedbed/report'
import { stepsOf } from './story-of.js'

type Message = { type: 'copy'; term: number; log: readonly string[] }

/** n1 leads from 10 ms on and n2 from 100 ms on. A leader sends its log every 20 ms, and the others take it over without any check. */
class Copier implements Process<Message> {
  role = 'follower'
  term = 0
  private log: readonly string[] = []

  constructor(private readonly env: Env<Message>) {}

  start(): void {
    if (this.env.id !== 'n3') this.env.setTimer('lead', this.env.id === 'n1' ? 10 : 100)
  }

  timeout(name: string): void {
    if (name === 'lead') {
      this.role = 'leader'
      this.store(this.term + 1, [...this.log, `entry of ${this.env.id}`])
    }
    if (this.role !== 'leader') return
    for (const peer of this.env.peers) this.env.send(peer, { type: 'copy', term: this.term, log: this.log })
    this.env.setTimer('copy', 20)
  }

  receive(message: Message): void {
    if (this.role === 'leader' && message.term <= this.term) return
    this.role = 'follower'
    if (message.term !== this.term) this.store(message.term, message.log)
  }

  operate(): void {}

  private store(term: number, log: readonly string[]): void {
    this.term = term
    this.log = log
    this.env.disk.replace('state', [{ term, log }])
    this.env.disk.flush()
    this.env.note('holds', log.length)
  }
}

const logsGrow: Check = {
  name: 'logs-grow',
  monitor() {
    const lengths = new Map<string, number>()
    return {
      kinds: ['holds'],
      noted({ id }, _kind, length: number) {
        const before = lengths.get(id) ?? 0
        lengths.set(id, length)
        return length < before && `${id} holds ${length} entry, after it held ${before}`
      },
    }
  },
}

const parts = { servers: { count: 3, process: Copier }, duration: 1_000 }
const copying = scenario({ name: 'copying', ...parts, checks: [logsGrow] })

const late = { fault: 'clog', from: ['n1'], to: ['n3'], at: 80, until: 200 } as const
const cut: Fault = { fault: 'partition', shape: 'custom', groups: [['n1'], ['n3']], at: 20, until: 60 }
const shrunk: Plan = {
  faults: [cut, { fault: 'crash', node: 'n3', at: 62, until: 64 }, late],
  operations: [],
  calm: true,
}

const traced = (plan: Plan, of = copying): Promise<RunResult> => run(of, { seed: 1, plan, trace: true })
const linesOf = (result: RunResult): string[] =>
  decisiveLines(result).map((line) => line.trim().replace(/ +/g, ' '))

describe('the events of a protocol', () => {
  it('say who led, what the faults struck, who restarted, and what a late message did', async () => {
    expect(linesOf(await traced(shrunk))).toEqual(
      expect.arrayContaining([
        '10.000 ms n1 becomes leader (term 1)',
        '20.000 ms fault: partition n1 | n3 until 60 ms (loses 2 copy from n1)',
        '64.000 ms n3 restarted',
        '80.000 ms fault: hold back messages from n1 to n3 until 200 ms (delays 1 copy from n1)',
        '100.000 ms n2 becomes leader (term 2)',
        '105.500 ms n1 becomes follower (term 2)',
        '205.500 ms n3 ← n1 copy {"term":1,"log":["entry of n1"]} (late: sent at 90 ms; n3 has already received term 2)',
        '205.500 ms n3 changes state: term 2 → 1; log: removed the last 1 of 2',
      ]),
    )
  })

  it('name the messages that were under way when a fault held them back', async () => {
    const lines = linesOf(await traced({ ...shrunk, faults: [{ ...late, underWay: true, at: 92 }] }))
    expect(lines.find((line) => line.startsWith('92.000 ms'))).toMatch(/\(delays 1 copy from n1\)$/)
    expect(lines.some((line) => line.includes('late: sent at 90 ms'))).toBe(true)
  })

  it('have one line for a command to all servers', async () => {
    const commands = ['n1', 'n2', 'n3'].map((node): Fault => ({
      fault: 'operate',
      node,
      at: 30,
      command: 'wait',
    }))
    const lines = linesOf(await traced({ ...shrunk, faults: [...commands, late] }))
    expect(lines.filter((line) => line.includes('operator'))).toEqual([
      '30.000 ms operator at n1: wait (also n2 n3)',
    ])
  })

  it('include the earlier note that the violation quotes', async () => {
    const notes = linesOf(await traced(shrunk)).filter((line) => line.includes('note holds'))
    expect(notes.some((line) => /^10\d.* note holds 2/.test(line))).toBe(true)
    expect(notes.at(-1)).toBe('205.500 ms n3 note holds 1')
  })

  it('are in the steps of the HTML report', async () => {
    const steps = stepsOf(runReport(await traced(shrunk)))
    expect(steps).toContain('n3 writes: term 2 → 1; log: removed the last 1 of 2')
    expect(steps.filter((text) => text.includes('(late: sent at 90 ms'))).toHaveLength(1)
  })

  it('say which server stays cut off when the faults end', async () => {
    const alone = invariant<Copier>(
      'one-leader',
      () =>
        ({ id, process }) =>
          id === 'n2' && process?.role === 'leader' && 'n2 leads',
    )
    const fair = scenario({
      name: 'fair',
      ...parts,
      checks: [
        { ...alone, fairPhase: 4_000, monitor: (view) => ({ ...alone.monitor(view), waits: () => true }) },
      ],
    })
    const overrides = [{ stream: 'plan/core', n: 2, value: 0 }]
    const lines = linesOf(await traced({ faults: [], operations: [], duration: 50, overrides }, fair))
    expect(lines.join('\n')).toMatch(
      /^50.000 ms the faults end, but n\d is cut off from the other servers from now on$/m,
    )
  })

  it('stay few if the plan is dense, and its table in the HTML report is closed', async () => {
    const noise = Array.from({ length: 500 }, (_, i): Fault => ({
      fault: 'clog',
      from: ['n3'],
      at: i / 2,
      until: i / 2 + 1,
    }))
    const result = await traced({ faults: [late, ...noise], operations: [] })
    const lines = linesOf(result)
    expect(lines.length).toBeLessThanOrEqual(24)
    expect(lines).toContain('100.000 ms n2 becomes leader (term 2)')
    const page = runReport(result)
    expect(stepsOf(page).length).toBeLessThanOrEqual(36)
    expect(page).toContain(
      '<details class="card"><summary>501 faults</summary><p class="sub">These are the 300 nearest',
    )
  })

  it('do not depend on a role that can only be read in a handler', async () => {
    class Secretive {
      start(): void {}

      get role(): string {
        throw new Error('not now')
      }
    }
    const secretive = scenario({
      name: 'secretive',
      ...parts,
      servers: { count: 3, process: Secretive },
      checks: [logsGrow],
    })
    const [plain, withTrace] = [
      await run(secretive, { seed: 1, plan: shrunk }),
      await traced(shrunk, secretive),
    ]
    expect([withTrace.verdict, withTrace.digest]).toEqual(['pass', plain.digest])
  })
})
