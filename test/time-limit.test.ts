import { exec } from 'node:child_process'
import { once } from 'node:events'
import { expect, it } from 'vitest'
import { killAfter } from './time-limit.js'

it('killAfter lists and kills the descendants of a command that hangs', async () => {
  const child = exec('sleep 1000 & echo $!; wait')
  const [pid] = await once(child.stdout!, 'data')
  let report = ''
  killAfter(child, 1, (text) => (report = text))
  // The output stays open until `sleep` has ended too.
  expect(await once(child, 'close')).toEqual([null, 'SIGKILL'])
  expect(report).toMatch(new RegExp(`^ *${pid.trim()} +${child.pid} `, 'm'))
  expect(report.split('\n')).toHaveLength(3)
})
