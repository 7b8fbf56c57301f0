import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, text, warm } from './command.js'

const here = folder()
afterAll(() => rmSync(here, { recursive: true }))

describe('the export options of seedbed run', () => {
  it('write metrics, traces, a dashboard and alert rules for one seed', async () => {
    const files = ['--metrics', 'seen/run.om', '--traces', 'seen/traces.json']
    const { code, stdout } = await warm(['run', 'pings.ts', '--seed', '3', ...files], here)
    expect(code).toBe(0)
    expect(stdout).toContain(`
metrics: seen/run.om
dashboard for Grafana: seen/run.dashboard.json
alert rules: seen/run.rules.yml
traces: seen/traces.json`)
    expect(text(here, 'seen/run.om')).toMatch(/seed="3",node="n1",type="ping"\} \d+ 1577836802\n[^]*# EOF\n$/)
    expect(JSON.parse(text(here, 'seen/run.dashboard.json'))).toMatchObject({ title: 'pings, seed 3' })
    expect(text(here, 'seen/run.rules.yml')).toMatch(/^groups:/)
    // Nobody has asked for anything.
    expect(JSON.parse(text(here, 'seen/traces.json'))).toEqual({ resourceSpans: [] })
  })

  it('write the metrics of the first failing seed, identical to those of its replay', async () => {
    const many = ['run', 'pings.ts', '--seeds', '3', '--from', '5', '--set', 'limit=5', '--out', 'kept']
    const { code, stdout } = await warm([...many, '--metrics', 'first'], here)
    expect(code).toBe(1)
    expect(stdout).toContain('\nseed 5\nmetrics: first\n')
    await warm(['replay', 'kept/pings-seed-5.json', '--metrics', 'again'], here)
    expect(text(here, 'again')).toBe(text(here, 'first'))
    expect(text(here, 'again')).toMatch(/^seedbed_violations_total\{.*check="few-pings"\} 1 /m)
  })

  it('select the SVG, Mermaid, ShiViz or Perfetto format by the file extension', async () => {
    const files = ['svg', 'mmd', 'log', 'json'].flatMap((ending) => ['--export', `failure.${ending}`])
    const failing = ['run', 'pings.ts', '--seed', '5', '--set', 'limit=5', '--out', 'exported']
    const { code, stdout } = await warm([...failing, ...files], here)
    expect(code).toBe(1)
    expect(stdout).toContain(`
figure: failure.svg
sequence diagram for Mermaid: failure.mmd
log for ShiViz: failure.log
trace for Perfetto: failure.json`)
    expect(text(here, 'failure.mmd')).toMatch(/^sequenceDiagram\n[^]* VIOLATION few-pings: .*\n$/)
    expect(text(here, 'failure.svg')).toMatch(/^<svg [^]*✗ few-pings: [^]*<\/svg>\n$/)
    expect(text(here, 'failure.log')).toMatch(/\nn1 \{"n1":1\} started\n/)
    expect(JSON.parse(text(here, 'failure.json'))).toMatchObject({ otherData: { scenario: 'pings' } })
    await warm(['replay', 'exported/pings-seed-5.min.json', '--export', 'again.mmd'], here)
    expect(text(here, 'again.mmd')).toBe(text(here, 'failure.mmd'))
    const many = ['run', 'pings.ts', '--seeds', '2', '--from', '5', '--set', 'limit=5', '--out', 'exported']
    expect((await warm([...many, '--export', 'first.mmd'], here)).stdout).toContain(
      '\nseed 5\nsequence diagram for Mermaid: first.mmd\n',
    )
    expect(text(here, 'first.mmd')).toBe(text(here, 'failure.mmd'))
  })

  it.each([
    [['--metrics', '.'], /^seedbed: --metrics: \. is a folder; give the name of a file$/m],
    [
      ['--metrics', 'a', '--traces', 'a'],
      /^seedbed: --traces: a is the file for the metrics; give another one$/m,
    ],
    [
      ['--export', 'a.txt'],
      /^seedbed: --export must be a file name that ends in \.svg \(SVG\), \.mmd \(Mermaid\), \.log \(ShiViz\) or \.json \(Perfetto\), but got "a\.txt"$/m,
    ],
    [
      ['--traces', 'a.json', '--export', 'a.json'],
      /^seedbed: --export: a\.json is requested twice; give another file$/m,
    ],
    [['--metrics', 'a', '--verify'], /^seedbed: --metrics: cannot be used with --verify$/m],
  ])('are rejected if they are invalid: %s', async (given, message) => {
    const { code, stdout, stderr } = await warm(['run', 'pings.ts', '--seed', '1', ...given], here)
    expect([code, stdout]).toEqual([2, ''])
    expect(stderr).toMatch(message)
    expect(existsSync(join(here, 'a'))).toBe(false)
  })
})
