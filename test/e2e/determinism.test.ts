import { execFileSync } from 'node:child_process'
import { describe, expect, inject, it } from 'vitest'

const project = inject('project')

/** Runs a program of the empty project in a new process, and returns what it prints, as JSON. */
function printed(kind: 'module' | 'commonjs', program: string, ...options: string[]): unknown {
  const output = execFileSync(process.execPath, [...options, `--input-type=${kind}`, '--eval', program], {
    cwd: project,
    encoding: 'utf8',
  })
  return JSON.parse(output)
}

const names = "['seedbed', 'seedbed/scenarios']"
const load = {
  module: `const [{ run }, { raftKv, scenarios }] = await Promise.all(${names}.map((name) => import(name)));`,
  commonjs: `const [{ run }, { raftKv, scenarios }] = ${names}.map((name) => require(name));`,
}
/** Returns code that runs a scenario with two seeds and returns their digests. */
const digests = `async (name = 'raft-kv') => {
  const scenario = scenarios.find((candidate) => candidate.name === name)
  const parameters = name === 'raft-kv' ? { seconds: 8, operations: 15 } : {}
  const runs = [1, 42].map((seed) => run(scenario, { seed, parameters }))
  return (await Promise.all(runs)).map(({ digest }) => digest)
}`
/** One system of each kind: calls with retries, transactions and messages. */
const services = ['resilient-calls', 'bank', 'saga-choreographed']

describe('a seeded run of the packed library', () => {
  const program = `${load.module}
    const first = await (${digests})()
    for (let seed = 1000; seed < 1010; seed++) await run(raftKv, { seed, parameters: { seconds: 2, operations: 5 } })
    console.log(JSON.stringify([first, await (${digests})()]))`
  const [expected, later] = printed('module', program) as string[][]

  it('has a 16-digit hexadecimal digest that differs between seeds', () => {
    expect(expected).toEqual([1, 42].map(() => expect.stringMatching(/^[0-9a-f]{16}$/) as unknown))
    expect(new Set(expected).size).toBe(2)
  })

  it('has the same digest after ten other runs in the process', () => {
    expect(later).toEqual(expected)
  })

  it('has the same digest when loaded with require and with different V8 heap and optimization flags', () => {
    const commonjs = `${load.commonjs} (${digests})().then((found) => console.log(JSON.stringify(found)))`
    expect(printed('commonjs', commonjs, '--no-opt', '--max-old-space-size=64')).toEqual(expected)
  })

  it('has the same digest in a worker and in the main thread, at the same time', () => {
    const all = `${load.commonjs} const all = async () => {
      const found = {}
      for (const name of ${JSON.stringify(['raft-kv', ...services])}) found[name] = await (${digests})(name)
      return found
    };`
    const inWorker = `${all} all().then((found) => require('node:worker_threads').parentPort.postMessage(found))`
    const both = `${all} const { Worker } = require('node:worker_threads')
      const worker = new Promise((resolve, reject) => {
        const started = new Worker(${JSON.stringify(inWorker)}, { eval: true })
        started.once('message', resolve)
        started.once('error', reject)
      })
      Promise.all([worker, all()]).then((found) => console.log(JSON.stringify(found)))`
    const [worker, main] = printed('commonjs', both) as Record<string, string[]>[]
    expect(worker).toEqual(main)
    expect(main['raft-kv']).toEqual(expected)
    for (const name of services) expect(new Set(main[name]).size).toBe(2)
  })
})
