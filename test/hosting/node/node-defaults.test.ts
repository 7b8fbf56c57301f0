import net from 'node:net'
import { getDefaultHighWaterMark } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { type Failure, failureOf, parseFailure, replay, shrink } from 'seedbed/search'
import { inProgram } from './stand-ins.lab.js'

const filling = scenario({
  name: 'filling',
  servers: programs({ app: './programs/fills-buffer.cjs' }),
  duration: 500,
  checks: [],
})

const own = getDefaultHighWaterMark(false)
const others = `${net.getDefaultAutoSelectFamilyAttemptTimeout()} ${Buffer.poolSize}`
/** No version of Node has these defaults. */
const unusual = {
  highWaterMark: 4096,
  http2HighWaterMark: 2048,
  autoSelectFamilyAttemptTimeout: 77,
  bufferPoolSize: 512,
}

/** Returns the failure of a plan with these defaults, as it is read from its file. */
async function failureWith(nodeDefaults?: object): Promise<Failure> {
  const plan = { faults: [], operations: [], ...(nodeDefaults && { nodeDefaults }) }
  const result = await run(filling, { seed: 1, plan, trace: true })
  return parseFailure(JSON.stringify(failureOf(result, 'filling')))
}

describe('the defaults of Node', () => {
  it('are those of the running Node, and a failure records them', async () => {
    const { violation, plan } = await failureWith()
    expect(violation.message).toContain(`${own / 1024} ${own / 1024} ${own / 1024} ${others}`)
    expect(plan.nodeDefaults).toMatchObject({ highWaterMark: own, bufferPoolSize: Buffer.poolSize })
  })

  it('are the recorded ones when a failure is replayed or shrunk', async () => {
    const failure = await failureWith(unusual)
    expect(failure.violation.message).toContain('4 4 2 77 512')
    expect(await replay(failure, filling)).toMatchObject({ reproduced: true, sameDigest: true })
    const small = (await shrink(failure, filling, { runs: 3 }))!.failure
    expect(small.violation.message).toContain('4 4 2 77 512')
    expect(small.plan.nodeDefaults).toEqual(unusual)
    expect(getDefaultHighWaterMark(false)).toBe(own)
  })

  it('are those of earlier releases for a failure that has recorded none', async () => {
    const { plan, ...rest } = await failureWith()
    const { nodeDefaults: _, ...older } = plan
    // `replay` and `shrink` also accept the data of a file that `parseFailure` has not read.
    const failure = JSON.parse(JSON.stringify({ ...rest, version: 1, plan: older })) as Failure
    const { result } = await replay(failure, filling)
    expect(result.violations[0].message).toContain(`64 64 16 ${others}`)
    const small = (await shrink(failure, filling, { runs: 3 }))!.failure
    expect(small.plan.nodeDefaults).toMatchObject({ highWaterMark: 65_536, http2HighWaterMark: 16_384 })
  })

  it('change only for the program that sets them', async () => {
    const { output } = await inProgram(() => {
      net.setDefaultAutoSelectFamily(false)
      net.setDefaultAutoSelectFamilyAttemptTimeout(33)
      return [net.getDefaultAutoSelectFamily(), net.getDefaultAutoSelectFamilyAttemptTimeout()]
    })
    expect(output).toEqual([false, 33])
    expect(net.getDefaultAutoSelectFamily()).toBe(true)
    expect(`${net.getDefaultAutoSelectFamilyAttemptTimeout()} ${Buffer.poolSize}`).toBe(others)
  })

  it.each([
    [
      { highWaterMark: '16k' },
      /nodeDefaults\.highWaterMark must be an integer number of bytes from 1 .*but got "16k"/,
    ],
    [
      { bufferPoolSize: 0 },
      /nodeDefaults\.bufferPoolSize must be an integer number of bytes from 1 .*but got 0/,
    ],
    [{ highWatermark: 1 }, /highWatermark.*highWaterMark/],
    [16_384, /nodeDefaults must be .*, but got 16384/],
  ])('are refused if they are %j', async (nodeDefaults, message) => {
    const failure = await failureWith()
    const plan = { ...failure.plan, nodeDefaults: nodeDefaults as object }
    expect(() => parseFailure(JSON.stringify({ ...failure, plan }))).toThrow(message)
    await expect(run(filling, { seed: 1, plan })).rejects.toThrow(message)
  })
})
