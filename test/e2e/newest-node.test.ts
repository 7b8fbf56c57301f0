// @module-tag long
import { execFile } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { hasBetterSqlite } from '../node/better-sqlite3.js'
import { folder } from './command.js'

const other = process.env.SEEDBED_NEWEST_NODE
if (!other)
  console.warn('skipped: examples on the newest Node; set SEEDBED_NEWEST_NODE to the path of its binary')

const out = folder()
afterAll(() => rmSync(out, { recursive: true, force: true }))

/** Returns the verdicts and digests of two seeds. The examples need the packages of the working tree. */
function resultOn(node: string, example: string): Promise<unknown> {
  const file = `examples/${example}/${example}.scenario.ts`
  const args = [
    'run',
    file,
    '--seeds',
    '2',
    '--workers',
    '1',
    '--no-shrink',
    '--no-outages',
    '--json',
    '--out',
    out,
  ]
  return new Promise((resolve, reject) => {
    execFile(node, [join(root, 'dist/cli/main.js'), ...args], { cwd: root }, (_failed, stdout, stderr) => {
      if (stdout === '') return reject(new Error(stderr))
      const { runs, passed, digests } = JSON.parse(stdout)
      resolve({ runs, passed, digests })
    })
  })
}

describe.skipIf(!other)('on the newest Node', () => {
  it.each([
    'shop',
    'jobs',
    'orders-db',
    'parcels',
    'shipping',
    'albums',
    'grpc',
    ...(hasBetterSqlite ? ['sqlite'] : []),
  ])('the example %s has the same digests', async (example) => {
    const [here, there] = await Promise.all([process.execPath, other!].map((node) => resultOn(node, example)))
    expect(here).toMatchObject({ runs: 2 })
    expect(there).toEqual(here)
  })
})
