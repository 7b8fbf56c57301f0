import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type ClientEnv, type Env, type Process, type RunResult } from 'seedbed'
import { atMostOnce } from 'seedbed/check'
import { constant } from 'seedbed/network'

import { toMermaid, toPerfetto, toShiViz } from 'seedbed/report'
import { family } from '../../../../protocols/raft/family.js'
import { keptFailures } from '../../../families/kept-failures.js'

let failure: Promise<RunResult> | undefined

/** Returns a run in which a leader of Raft answers before a majority has the write. */
function raftFailure(): Promise<RunResult> {
  const name = 'answers-before-commit'
  const { seed, parameters, plan } = keptFailures('raft').find(({ mutant }) => mutant === name)!
  const mutant = family.mutants.find((one) => one.name === name)!
  const subject = family.scenarios.find((one) => one.name === mutant.scenario)!
  return (failure ??= run(subject, { seed, parameters, plan, mutant, outsideModel: true, trace: true }))
}

const nasty = 'end;#<b>&amp;</b>%%{init}%% "style: x#35;" $$x$$\n  p1->>p2: `no`\u2028\\n\uD800'

class Echo {
  constructor(private readonly env: Env) {}

  serve(text: string): string {
    this.env.note(text, { text })
    this.env.log(text)
    return text
  }
}

class Asker {
  constructor(private readonly env: ClientEnv) {}

  async invoke(text: string): Promise<void> {
    this.env.ok(await this.env.call('constructor', text, { timeout: 50 }))
  }
}

const echoes = scenario({
  name: 'echoes',
  servers: services({ constructor: Echo, 'style-x.end': Echo }),
  clients: {
    count: 1,
    process: Asker,
    workload: { draw: () => [10, 20, 30].map((time) => ({ at: time, input: nasty })), probe: () => nasty },
  },
  network: { latency: constant(1) },
  duration: 100,
  faults: [
    at(21).partition(['constructor'], ['style-x.end', 'c1']).lasting(5),
    at(50).crash('style-x.end').until(60),
  ],
  checks: [atMostOnce(nasty, () => nasty)],
})

const nothing = scenario({
  name: 'nothing',
  servers: { count: 1, process: () => ({}) },
  duration: 10,
  checks: [],
})

describe('toMermaid', () => {
  it('draws the steps that explain a Raft failure as a sequence diagram', async () => {
    const diagram = toMermaid(await raftFailure())
    await expect(diagram).toMatchFileSnapshot('raft-failure.mmd')
  })

  it('uses only characters that Mermaid does not interpret, whatever names and values contain', async () => {
    const diagram = toMermaid(await run(echoes, { seed: 1, trace: true }))
    const [first, ...lines] = diagram.trimEnd().split('\n')
    expect(first).toBe('sequenceDiagram')
    expect(lines.length).toBeGreaterThan(8)
    const text = String.raw`(?:[^#;<>&%$\\\p{Cc}\p{Surrogate}\u2028\u2029]|#\d+;)+`
    const line = new RegExp(
      `^  (?:participant p\\d as ${text}|Note over p\\d(?:,p\\d)?: ${text}|p\\d(?:->>|--x|--\\))p\\d: ${text})$`,
      'u',
    )
    expect(lines.filter((one) => !line.test(one) || /style|classDef/.test(one))).toEqual([])
  })

  it('stays within 40 lines for a broadcast among 60 nodes', async () => {
    const process = (env: Env): Process => ({
      start: () => {
        if (env.id === 'n1') for (const peer of env.peers) env.send(peer, { type: 'charge' })
      },
      receive: () => env.note('charged', 'k1'),
    })
    const crowd = scenario({
      name: 'crowd',
      servers: { count: 60, process },
      network: { latency: constant(1) },
      duration: 10,
      checks: [atMostOnce('charged', (key) => key)],
    })
    const lines = toMermaid(await run(crowd, { seed: 1, trace: true }))
      .trimEnd()
      .split('\n')
    expect(lines.length).toBeLessThanOrEqual(40)
    expect(lines.at(-1)).toContain('VIOLATION')
  })

  it('says so if nothing happens in a passing run', async () => {
    expect(toMermaid(await run(nothing, { seed: 1, trace: true }))).toBe(
      'sequenceDiagram\n  participant p1 as n1\n  Note over p1: Nothing happens in this period.\n  Note over p1: nothing, seed 1: no check was violated\n',
    )
  })
})

interface Logged {
  readonly host: string
  readonly clock: Readonly<Record<string, number>>
  readonly event: string
}

/** Reads a log as ShiViz does, and returns the events whose clocks it would refuse. */
function readLog(log: string): { events: Logged[]; refused: Logged[] } {
  const [parser, delimiter, ...lines] = log.trimEnd().split('\n')
  expect(delimiter).toBe('')
  const events = lines.map((line) => {
    const { host, clock, event } = new RegExp(`^${parser}$`).exec(line)!.groups!
    return { host, clock: JSON.parse(clock) as Logged['clock'], event }
  })
  const known = new Map<string, Logged['clock']>()
  const refused = events.filter(({ host, clock }) => {
    known.set(`${host} ${clock[host]}`, clock)
    // Each event includes all that happened before the events that its clock names, and is the next one of its host.
    const before = Object.entries({ ...clock, [host]: clock[host] - 1 }).filter(([, time]) => time > 0)
    return (
      clock[host] > 1 !== known.has(`${host} ${clock[host] - 1}`) ||
      before.some(([other, time]) => {
        const earlier = known.get(`${other} ${time}`)
        return earlier === undefined || Object.entries(earlier).some(([one, least]) => !(clock[one] >= least))
      })
    )
  })
  return { events, refused }
}

describe('toShiViz', () => {
  it('writes consistent vector clocks, even if only the last events are exported', async () => {
    const result = await raftFailure()
    const [whole, end] = [10_000, 200].map((last) => readLog(toShiViz(result, { last })))
    expect(whole.events[0].event).toBe('started')
    expect(whole.events.length).toBeGreaterThan(200)
    expect(end.events.map(({ event }) => event)).toEqual(whole.events.slice(-200).map(({ event }) => event))
    for (const { events, refused } of [whole, end]) {
      expect(refused).toEqual([])
      expect(events.at(-1)!.event).toMatch(/^VIOLATION linearizable: /)
      expect(events.some(({ event }) => /^→ n2 .*, lost: cut off$/.test(event))).toBe(true)
    }
  })

  it('writes one event per line, and escapes node names such as "constructor"', async () => {
    const { events, refused } = readLog(toShiViz(await run(echoes, { seed: 1, trace: true })))
    expect(refused).toEqual([])
    expect(new Set(events.map(({ host }) => host))).toEqual(new Set(['%63onstructor', 'style-x.end', 'c1']))
  })

  it('exports a run with a single event', async () => {
    expect(readLog(toShiViz(await run(nothing, { seed: 1, trace: true }))).events).toHaveLength(1)
  })
})

describe('toPerfetto', () => {
  it.each([
    ['a failure of Raft', raftFailure],
    ['names with special characters', () => run(echoes, { seed: 1, trace: true })],
    ['a run with a single event', () => run(nothing, { seed: 1, trace: true })],
  ])('writes valid trace events for %s', async (_name, made) => {
    const result = await made()
    const { traceEvents } = toPerfetto(result)
    const tracks = new Map<number, { pid: number; end: number; last?: number }>()
    const open = new Map<number, number>()
    for (const { ph, pid, tid, ts, dur = 0, id, name, args } of traceEvents) {
      expect([pid, tid, ts, dur].every((value) => Number.isSafeInteger(value) && value >= 0)).toBe(true)
      expect(name).not.toBe('')
      if (ph === 'M') {
        expect(args!.name).not.toBe('')
        if (name === 'thread_name') tracks.set(tid, { pid, end: 0 })
        continue
      }
      // A number of a thread belongs to one process. Its periods do not overlap.
      const track = tracks.get(tid)!
      expect(track.pid).toBe(pid)
      if (ph === 'X') {
        expect(ts).toBeGreaterThanOrEqual(track.end)
        Object.assign(track, { end: ts + dur, last: ts })
      }
      // An arrow begins before it ends, each time within a period.
      if (ph === 's' || ph === 'f') expect(track.last).toBe(ts)
      if (ph === 's') open.set(id!, ts)
      if (ph === 'f') expect(open.get(id!)).toBeLessThanOrEqual(ts)
    }
    const violations = traceEvents.filter(({ name }) => name.startsWith('VIOLATION '))
    expect(violations).toHaveLength(result.violations.length)
  })

  it('shows operations, leaders, faults and messages of each node', async () => {
    const { traceEvents } = toPerfetto(await raftFailure())
    const nodes = new Map(
      traceEvents.flatMap(({ name, pid, args }) => (name === 'process_name' ? [[pid, args!.name]] : [])),
    )
    const shown = traceEvents.filter(({ ph, ts, args }) => ph === 'X' && ts < 260_000 && args?.from !== 'n1')
    const lines = shown.map(({ cat, pid, ts, dur, name }) => `${cat} ${nodes.get(pid)} ${ts}+${dur} ${name}`)
    expect(lines.filter((line) => !/appendEntries|[vV]ote|timer/.test(line))).toMatchInlineSnapshot(`
      [
        "roles n1 83730+175220 leads term 1",
        "faults all nodes 100000+200000 partition n1 n5 | n4 n3 n2",
        "operations c1 200000+21000 put",
        "operations c3 250000+42000 get",
        "roles n4 258950+124202 leads term 3",
        "messages c1 200000+0 asks: put "k0" "a"",
        "messages n1 210500+0 clientRequest",
        "messages c3 250000+0 asks: get "k0"",
      ]
    `)
  })
})
