import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { run, type RunResult } from 'seedbed'
import { alertRules, toDashboard, toOpenMetrics } from 'seedbed/report'
import { shop } from 'seedbed/scenarios'
import { queue } from '../queue.js'

const present = ['promtool', 'prometheus'].every((name) => spawnSync(name, ['--version']).status === 0)

interface Series {
  readonly metric: Readonly<Record<string, string>>
  readonly values: readonly (readonly [at: number, value: string])[]
}

interface Dashboard {
  readonly time: { readonly from: string; readonly to: string }
  readonly panels: readonly {
    readonly title: string
    readonly interval: string
    readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[]
  }[]
}

describe.skipIf(!present)('a real Prometheus server with the exported metrics', () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-prometheus-'))
  const data = join(folder, 'data')
  let server: ChildProcess | undefined
  let address: string
  let orders: RunResult
  let steady: RunResult

  beforeAll(async () => {
    orders = await run(shop, { seed: 1, trace: true })
    // The shop is asked every 50 ms, and answers 30 ms later.
    const moments = Array.from({ length: 160 }, (_, i) => i * 50)
    steady = await run(queue({ at: moments, duration: 8_000 }), { seed: 1, trace: true })
    for (const result of [orders, steady]) {
      const file = join(folder, `${result.scenario}.om`)
      writeFileSync(file, toOpenMetrics(result))
      execFileSync('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', file, data])
    }
    address = `127.0.0.1:${await freePort()}`
    writeFileSync(join(folder, 'prometheus.yml'), '')
    server = spawn(
      'prometheus',
      [
        `--config.file=${join(folder, 'prometheus.yml')}`,
        `--storage.tsdb.path=${data}`,
        '--storage.tsdb.retention.time=100y',
        `--web.listen-address=${address}`,
      ],
      { stdio: 'ignore' },
    )
    while (!(await fetch(`http://${address}/-/ready`).catch(() => undefined))?.ok) {
      if (server.exitCode !== null) throw new Error(`prometheus has ended with code ${server.exitCode}`)
      await sleep(50)
    }
  })

  afterAll(async () => {
    if (server?.exitCode === null) {
      const ended = new Promise((resolve) => server!.once('exit', resolve))
      server.kill()
      await ended
    }
    rmSync(folder, { recursive: true })
  })

  /** What the panels of a run show, by their titles and the names of their lines. */
  async function shownBy(result: RunResult): Promise<Map<string, Series[]>> {
    const { time, panels } = toDashboard(result) as Dashboard
    const shown = new Map<string, Series[]>()
    for (const { title, interval, targets } of panels) {
      for (const { expr, legendFormat } of targets) {
        const query = new URLSearchParams({ query: expr, start: time.from, end: time.to, step: interval })
        const answer = await fetch(`http://${address}/api/v1/query_range?${query.toString()}`)
        const { status, data: found, error } = (await answer.json()) as any
        expect(error).toBeUndefined()
        expect(status).toBe('success')
        shown.set(`${title}: ${legendFormat}`, found.result)
      }
    }
    return shown
  }

  it('accepts the generated alert rules', () => {
    const rules = join(folder, 'rules.yml')
    writeFileSync(rules, alertRules())
    expect(String(execFileSync('promtool', ['check', 'rules', rules]))).toMatch(/SUCCESS: \d+ rules found/)
  })

  it('returns data for the queries of the generated dashboard', async () => {
    const shown = await shownBy(orders)
    const empty = [...shown].filter(([, series]) => series.length === 0).map(([name]) => name)
    // Nothing of that kind has happened in this run.
    expect(empty.filter((name) => !/^(Faults|Nodes that are down|Alerts)|: lost$/.test(name))).toEqual([])
  })

  it('computes the expected request rate and response time percentile', async () => {
    const shown = await shownBy(steady)
    /** Where the run is neither at its beginning nor at its end. */
    const middle = (name: string, node: string): Set<string> => {
      const { values } = shown.get(`${name}: {{node}}`)!.find(({ metric }) => metric.node === node)!
      return new Set(values.slice(values.length / 4, -values.length / 4).map(([, value]) => value))
    }
    expect(middle('Requests that reach a service, a second', 'n2')).toEqual(new Set(['20']))
    // All are in the bucket from 25 to 50 ms.
    expect([...middle('Response time of services, 99 %', 'n2')].map(Number)).toEqual([
      expect.closeTo(0.025 + 0.99 * 0.025, 9),
    ])
  })
})

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const probe = createServer().listen(0, '127.0.0.1', () => {
      const { port } = probe.address() as AddressInfo
      probe.close(() => resolve(port))
    })
  })
}
