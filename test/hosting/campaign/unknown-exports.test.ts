import { join } from 'node:path'
import { expect, it } from 'vitest'
import { callers, type Check, scenario } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { examineChecks } from '../../../src/runs/search/probes/index.js'
import { project } from '../node/modules-project.js'

const member = `exports.seen = []; exports.add = () => {}; setInterval(() => {}, 1000)`

it.each<[(process: any) => unknown, string[]]>([
  [(process) => process?.exports?.seen.length, []],
  [(process) => process?.view?.count, []],
  [(process) => process?.exports?.sen, ['exports.sen']],
  [(process) => process?.export, ['export']],
])('a check may look for the fields of programs at all nodes: %s', async (read, unknown) => {
  const file = join(project({ 'member.cjs': member }), 'member.cjs')
  const check: Check = {
    name: 'c',
    monitor: ({ nodes }) => ({
      end: () => (nodes.forEach(({ process }) => read(process)), { verdict: 'pass' }),
    }),
  }
  const of = scenario({
    name: 'members',
    servers: cluster(file, { view: ({ seen }: any) => ({ count: seen.length }) }),
    clients: callers(memberClient({ at: 'any' }), { requests: 1, request: () => ({ f: 'add' }) }),
    duration: 100,
    checks: [check],
  })
  const { gaps } = await examineChecks(of, {})
  expect(
    gaps
      .filter(({ code }) => code === 'check-unknown-field')
      .map(({ message }) => /reads "(.*?)"/.exec(message)?.[1]),
  ).toEqual(unknown)
})
