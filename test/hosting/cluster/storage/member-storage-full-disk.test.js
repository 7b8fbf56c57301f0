import fs from 'node:fs'
import { expect, it } from 'vitest'
import { at, eventually, run, scenario } from 'seedbed'
import { cluster } from 'seedbed/node'

const rethrow = (error) => {
  if (error) throw error
}

async function runOnFullDisk(save) {
  let starts = 0
  const servers = cluster(({ store }) => void setInterval(() => save(store), 200), { count: 1 })
  const faults = [at(150).fault('disk-full', { node: 'n1' }).lasting(200)]
  const checks = [
    { name: 'starts', monitor: () => ({ changed: (node) => void (starts = node.incarnation) }) },
  ]
  const { violations } = await run(scenario({ name: 'full', servers, faults, duration: 3000, checks }), {
    seed: 1,
  })
  return [violations[0]?.check, starts]
}

it.each([
  ['store', (store) => store.set('term', 1)],
  ['a synchronous call', () => fs.writeFileSync('term', '1')],
  ['a callback', () => fs.writeFile('term', '1', rethrow)],
  ['a promise', () => fs.promises.writeFile('term', '1')],
  ['a stream', () => fs.createWriteStream('term').end('1')],
])('a member restarts without a violation if a write through %s fails on a full disk', async (_, save) => {
  expect(await runOnFullDisk(save)).toEqual([undefined, 2])
})

it.each([
  ['a missing file', () => fs.readFileSync('missing')],
  ['a bug in the error handler', () => fs.writeFile('term', '1', (error) => error.retry())],
  ['its own error with that code', () => rethrow(Object.assign(new Error('quota'), { code: 'ENOSPC' }))],
])('a member with a full disk still violates no-uncaught-errors for %s', async (_, save) => {
  expect(await runOnFullDisk(save)).toEqual(['no-uncaught-errors', 1])
})

async function saveAndCleanUp(save, sleep) {
  await sleep(190)
  try {
    save()
  } finally {
    await sleep(30)
  }
}
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
const createMember = (save) =>
  cluster(({ store }) => void saveAndCleanUp(() => save(store), sleep), { count: 1 })
const process = (env) => ({
  start: () =>
    saveAndCleanUp(
      () => env.disk.append('term', 1),
      (ms) => env.sleep(ms),
    ),
})

it.each([
  ['env.disk', { count: 1, process }],
  ['store', createMember((store) => store.set('term', 1))],
  ['fs', createMember(() => fs.writeFileSync('term', '1'))],
])(
  'a node restarts if a disk-full error from %s stops it after the faults have ended',
  async (_, servers) => {
    const faults = [at(150).fault('disk-full', { node: 'n1' })]
    const checks = [eventually('restarts', ({ nodes }) => nodes[0]?.incarnation === 2, { within: 100 })]
    const { verdict } = await run(scenario({ name: 'late', servers, faults, duration: 200, checks }), {
      seed: 1,
    })
    expect(verdict).toBe('pass')
  },
)
