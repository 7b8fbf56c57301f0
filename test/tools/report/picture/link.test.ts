import { deflateRawSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { run } from 'seedbed'
import { raftKv } from 'seedbed/scenarios'
import { fromHash, toHash } from '../../../../src/tools/report/picture/link.js'

const subject = { scenario: 'raft-kv', seed: 11 }
const hashOf = (shared: object) => deflateRawSync(JSON.stringify(shared)).toString('base64url')

it('a studio link of format 1 still opens the run that it was created for', async () => {
  const { seed, strategy } = (await fromHash(hashOf({ format: 1, subject, changes: [] }))).subject
  expect((await run(raftKv, { seed, strategy: strategy! })).digest).toBe('a2487185b68e714b')
})

it('a studio link of format 2 still opens the run that it was created for', async () => {
  const link = hashOf({ format: 2, subject: { ...subject, seed: 23 }, changes: [] })
  const { seed, strategy } = (await fromHash(link)).subject
  expect((await run(raftKv, { seed, strategy: strategy! })).digest).toBe('4c3ed389e72c6ee7')
})

it('a studio link of format 3 still opens the run that it was created for', async () => {
  const link = hashOf({ format: 3, subject: { ...subject, seed: 29 }, changes: [] })
  const { seed, strategy } = (await fromHash(link)).subject
  expect((await run(raftKv, { seed, strategy: strategy! })).digest).toBe('faafe2b80d37cbfb')
})

it('a studio link of format 5 still opens the run that it was created for', async () => {
  const link = hashOf({ format: 5, subject: { ...subject, seed: 23 }, changes: [] })
  const { seed, strategy } = (await fromHash(link)).subject
  expect((await run(raftKv, { seed, strategy: strategy! })).digest).toBe('e2b7f8dcfc4ff4ae')
})

it('a studio link of format 6 keeps the default strategy of its release', async () => {
  expect((await fromHash(hashOf({ format: 6, subject, changes: [] }))).subject.strategy).toBe('portfolio-7')
})

it('a studio link of format 7 keeps the clocks of its release, with a seed or a plan', async () => {
  const open = async (spec: object) =>
    (await fromHash(hashOf({ format: 7, subject: spec, changes: [] }))).subject
  expect((await open(subject)).strategy).toBe('portfolio-8')
  expect((await open({ ...subject, plan: { faults: [], operations: [] } })).plan!.nodeDefaults).toEqual({})
})

it('a studio link of the current format round-trips, and one of a newer format is rejected', async () => {
  expect((await fromHash(await toHash({ subject, changes: [] }))).subject).toEqual(subject)
  await expect(fromHash(hashOf({ format: 9, subject, changes: [] }))).rejects.toThrow('reads formats 1 to 8')
})
