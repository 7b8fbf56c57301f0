import { describe, expect, it } from 'vitest'
import { type Plan, run, scenario } from 'seedbed'
import { mongodb, type MongodbOptions } from 'seedbed/mongodb'
import { programs } from 'seedbed/node'
import { installation } from './installation.js'

/** Returns the server that a run has recorded. */
async function chosen(
  options: MongodbOptions,
  software?: Plan['software'],
  legacy: Plan['legacy'] = [],
): Promise<string | undefined> {
  const of = scenario({
    name: 'choice',
    servers: programs({ db: mongodb(options) }),
    duration: 10,
    checks: [],
  })
  const plan = software && { faults: [], operations: [], software, legacy }
  return (await run(of, { seed: 1, ...(plan && { plan }) })).plan.software?.db
}

it.each<MongodbOptions>([
  { server: false },
  { members: ['db'] },
  { replSetName: false },
  { commitIntervalMs: 100 },
])('takes the built-in server for %o', async (options) => expect(await chosen(options)).toBeUndefined())

it('keeps the server of a stored plan', async () => {
  expect(await chosen({}, {}, ['last-software'])).toBe('built-in MongoDB')
  expect(await chosen({}, { db: 'built-in MongoDB' })).toBe('built-in MongoDB')
  await expect(chosen({}, { db: 'MongoDB 99.0.1' })).rejects.toThrow('this run needs MongoDB 99.0.1 for db')
})

it('refuses a server that is missing, or that cannot honour an option', () => {
  expect(() => mongodb({ server: 99 })).toThrow('mongodb.server: no MongoDB 99 was found')
  expect(() => mongodb({ server: './nowhere' })).toThrow('there is no MongoDB server in ./nowhere')
  expect(() => mongodb({ server: true, replSetName: false })).toThrow(
    'mongodb.replSetName: false needs the built-in server, but server is true',
  )
})

describe.skipIf(installation === undefined)('with an installed server', () => {
  it('prefers it, and records its version', async () => {
    const { version, folder } = installation
    for (const options of [{}, { server: Number.parseInt(version) }, { server: folder }])
      expect(await chosen(options)).toBe(`MongoDB ${version}`)
  })
})
