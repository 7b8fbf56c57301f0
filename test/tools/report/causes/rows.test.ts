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
import { rowTexts } from '../table-text.js'
import { describeFaultRemovals } from '../../../../src/tools/report/causes/turning-points.js'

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
        return length < before ? `${id} holds ${length} entry, after it held ${before}` : undefined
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

describe("the steps in a protocol's failure report", () => {
  it('show what each process received, changed and sent', async () => {
    expect(rowTexts(await traced(shrunk))).toMatchInlineSnapshot(`
      [
        "10 n1 timer lead role follower → leader, term 0 → 1, log + entry of n1 · writes state · notes holds 1 · sends copy to n2 n3",
        "15.5 n2 ← n1 copy {term: 1, log: [entry of n1]} term 0 → 1, log + entry of n1 · writes state · notes holds 1 (also n3)",
        "20 fault: partition n1 | n3 until 60 ms",
        "30 n1 timer copy sends copy to n2 (to n3 lost: cut off)",
        "35.5 n2 ← n1 copy {term: 1, log: [entry of n1]}",
        "50 n1 timer copy sends copy {term: 1, log: [entry of n1]} to n2 (to n3 lost: cut off)",
        "62 n3 crashed",
        "64 n3 restarted term 1 → 0, log − entry of n1",
        "70 n1 timer copy sends copy to n2 n3",
        "75.5 n3 ← n1 copy {term: 1, log: [entry of n1]} term 0 → 1, log + entry of n1 · writes state · notes holds 1",
        "80 fault: hold back messages from n1 to n3 until 200 ms",
        "90 n1 timer copy sends copy to n2 n3",
        "100 n2 timer lead role follower → leader, term 1 → 2, log + entry of n2 · writes state · notes holds 2 · sends copy to n1 n3",
        "105.5 n1 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} role leader → follower, term 1 → 2, log + entry of n2 · writes state · notes holds 2",
        "105.5 n3 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} term 1 → 2, log + entry of n2 · writes state · notes holds 2",
        "110 n1 timer copy",
        "120 n2 timer copy sends copy to n1 n3",
        "125.5 n1 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} (also n3)",
        "140 n2 timer copy sends copy to n1 n3",
        "145.5 n1 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} (also n3)",
        "160 n2 timer copy sends copy to n1 n3",
        "165.5 n1 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} (also n3)",
        "180 n2 timer copy sends copy to n1 n3",
        "185.5 n1 ← n2 copy {term: 2, log: [entry of n1, entry of n2]} (also n3)",
        "200 n2 timer copy sends copy {term: 2, log: [entry of n1, entry of n2]} to n1 n3",
        "✗ 205.5 n3 ← n1 copy {term: 1, log: [entry of n1]} (sent at 90 ms) term 2 → 1, log − entry of n2 · writes state · notes holds 1",
        "31 of 37 steps; pass { most: Infinity } to see all",
      ]
    `)
  })

  it('show the send time of a message that a fault delayed in transit', async () => {
    const lines = rowTexts(await traced({ ...shrunk, faults: [{ ...late, underWay: true, at: 92 }] }))
    expect(lines.join(' ')).toMatch(/n3 ← n1 copy .*\(sent at 90 ms\) term 2 → 1/)
  })

  it('have one line for a command to all servers', async () => {
    const commands = ['n1', 'n2', 'n3'].map((node): Fault => ({
      fault: 'operate',
      node,
      at: 30,
      command: 'wait',
    }))
    const lines = rowTexts(await traced({ ...shrunk, faults: [...commands, late] }))
    expect(lines.filter((line) => line.includes('wait'))).toEqual(['30 n1 gets wait (also n2 n3)'])
  })

  it('omit most repeated rounds with a count, and include all of them on request', async () => {
    const result = await traced({ faults: [{ ...late, until: 900 }], operations: [], calm: true })
    const [lines, all] = [rowTexts(result), rowTexts(result, { most: Infinity })]
    // The first round, and those with the last four steps of the violating node.
    expect(lines.filter((line) => line.includes('n2 timer copy'))).toHaveLength(5)
    const [, shown, steps] = /^(\d+) of (\d+) steps.*most: Infinity/.exec(lines.at(-1)!)!.map(Number)
    expect(steps - shown).toBeGreaterThan(80)
    // A broadcast with the same effect on two nodes has one row.
    const further = all.flatMap((line) => /\(also (.*)\)/.exec(line)?.[1].split(' ') ?? [])
    expect(all.length + further.length).toBe(steps)
  })

  it('are selected independently of the names of messages and fields', async () => {
    const renamed = (lines: string[]) => lines.map((line) => /^[✗\d. ]+(n\d)?/.exec(line)![0])
    class Obscure implements Process<{ type: string; a: number; b: readonly string[] }> {
      private readonly inner: Copier
      constructor(env: Env) {
        const send = (to: string, { term, log }: Message) => env.send(to, { type: 'x', a: term, b: log })
        const own = { id: env.id, peers: env.peers, disk: env.disk, send }
        const calls = { setTimer: env.setTimer.bind(env), note: env.note.bind(env) }
        this.inner = new Copier({ ...own, ...calls } as never)
      }
      start = () => this.inner.start()
      timeout = (name: string) => this.inner.timeout(name)
      receive = ({ a, b }: { a: number; b: readonly string[] }) =>
        this.inner.receive({ type: 'copy', term: a, log: b })
    }
    const obscure = scenario({
      name: 'obscure',
      ...parts,
      servers: { count: 3, process: Obscure },
      checks: [logsGrow],
    })
    const plan = { ...shrunk, faults: [cut, { ...late, until: 900 }] }
    const [one, other] = [await traced(plan), await traced(plan, obscure)].map((result) =>
      renamed(rowTexts(result, { width: 1_000 }).map((line) => line.trim())),
    )
    expect(other).toEqual(one)
  })

  it('say how the run differs without each fault', async () => {
    const result = await traced({ ...shrunk, faults: [cut, late] })
    expect(await describeFaultRemovals(result, { scenario: copying }, 1_000, run)).toMatchInlineSnapshot(`
      [
        ""partition n1 | n3" at 20 ms: the run still fails",
        ""hold back messages from n1 to n3" at 80 ms: the run passes; n3 gets copy {term: 1, log: [entry of n1]} from n1 at 96 ms",
      ]
    `)
  })

  it('end with the final state of each process if an expected event never happened', async () => {
    const never: Check = {
      name: 'n3-leads',
      monitor: () => ({ end: () => ({ verdict: 'fail', message: 'n3 has never led' }) }),
    }
    const lines = rowTexts(await traced(shrunk, scenario({ name: 'never', ...parts, checks: [never] })))
    expect(lines.filter((line) => line.includes('final state'))).toMatchInlineSnapshot(`
        [
          "1000 n3 final state: role: follower, term: 2, log: [entry of n1, entry of n2] · last changed at 206 ms · has no timer set",
          "1000 n1 final state: role: follower, term: 2, log: [entry of n1, entry of n2] · last changed at 106 ms · has no timer set",
          "1000 n2 final state: role: leader, term: 2, log: [entry of n1, entry of n2] · last changed at 100 ms · waits for the timer copy",
        ]
      `)
  })

  it('say which server stays cut off when the faults end', async () => {
    const alone = invariant<Copier>(
      'one-leader',
      () =>
        ({ id, process }) =>
          id === 'n2' && process?.role === 'leader' ? 'n2 leads' : undefined,
    )
    const fair = scenario({
      name: 'fair',
      ...parts,
      checks: [
        { ...alone, fairPhase: 4_000, monitor: (view) => ({ ...alone.monitor(view), waits: () => true }) },
      ],
    })
    const overrides = [{ stream: 'plan/core', n: 2, value: 0 }]
    const lines = rowTexts(await traced({ faults: [], operations: [], duration: 50, overrides }, fair))
    expect(lines.join('\n')).toMatch(
      /^50 the faults end, but n\d cannot reach the other servers from now on: they suffice, by servers\.quorum$/m,
    )
  })

  it('stay within 41 lines if the run has hundreds of faults', async () => {
    const noise = Array.from({ length: 500 }, (_, i): Fault => ({
      fault: 'clog',
      from: ['n3'],
      at: i / 2,
      until: i / 2 + 1,
    }))
    const result = await traced({ faults: [late, ...noise], operations: [] })
    const lines = rowTexts(result)
    expect(lines.length).toBeLessThanOrEqual(41)
    expect(lines.join('\n')).toContain('100 n2 timer lead role follower → leader, term 1 → 2')
  })

  it("are recorded without affecting the run if a process's role getter throws", async () => {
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
