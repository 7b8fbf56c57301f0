// @module-tag long
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { findRaces, type RacesOptions, type RacesResult } from 'seedbed/races'
import { redis } from 'seedbed/redis'
import { describe, expect, onTestFinished, test } from 'vitest'

/** Meaningless names for all routes, fields, types and tables. No word of a library contains these patterns. */
const NAMES: readonly (readonly [RegExp, string])[] = [
  [/(?<!\.)\bregister\b|(?<=shop\.)register/g, 'kwa'],
  [/\blogin\b/g, 'zub'],
  [/(?<!format: '|z\.|\(\)\.|an )\bemail\b/g, 'pex'],
  [/\bpassword\b/g, 'vorn'],
  [/\btoken\b/g, 'glim'],
  [/\bproductId\b/g, 'yarp'],
  [/\bcreateProduct\b/g, 'snib'],
  [/\bupdateProduct\b/g, 'trell'],
  [/\bcreateOrder\b/g, 'quof'],
  [/\bcancelOrder\b|\bcancel\b/g, 'drox'],
  [/\bproducts\b/g, 'blen'],
  [/\bproduct\b/g, 'fiz'],
  [/\borders\b/g, 'murk'],
  [/\bcreate(?=:)/g, 'ulp'],
  [/\bupdate(?=:)/g, 'esk'],
  [/\bget(?=:)/g, 'nof'],
  [/\btitle\b/g, 'wug'],
  [/\bstock\b/g, 'jax'],
  [/\bquantity\b/g, 'hib'],
  [/\bsince\b/g, 'olm'],
  [/\busers\b/g, 'tak'],
  [/\bsessions\b/g, 'riv'],
  [/\bNewProduct\b/g, 'Aa'],
  [/\bProduct\b/g, 'Bb'],
  [/\bOrder\b/g, 'Cc'],
  [/\bUser\b/g, 'Dd'],
  [/\bSession\b/g, 'Ee'],
]

/** Searches a copy of a service, in a folder without documents from which its packages are found. */
function search(file: string, names: typeof NAMES, options: RacesOptions = {}): Promise<RacesResult> {
  const build = fileURLToPath(new URL('../../../build/', import.meta.url))
  mkdirSync(build, { recursive: true })
  const folder = mkdtempSync(join(build, 'stack-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const one of [file, 'shop.cjs']) {
    const text = readFileSync(new URL(`programs/stacks/${one}`, import.meta.url), 'utf8')
    writeFileSync(
      join(folder, one),
      names.reduce((all, [word, name]) => all.replace(word, name), text),
    )
  }
  const servers = programs({ api: join(folder, file), cache: redis() })
  const service = scenario({ name: 'shop', servers, duration: 1000, checks: [] })
  return findRaces(service, { folder, interrupt: false, pairs: 0, ...options })
}

const reached = ({ routes }: RacesResult): number => routes.filter(({ state }) => state !== 'failed').length

describe.each([
  ['express.cjs', 'POST /v2/orders'],
  ['fastify.cjs', 'POST /v2/orders'],
  ['hono.cjs', 'POST /v2/orders'],
  ['nest.cjs', 'POST /v2/orders'],
  ['trpc.mjs', 'mutation orders.create'],
  ['graphql.cjs', 'mutation createOrder'],
])('%s without a document', { timeout: 120_000 }, (file, racy) => {
  test('has all its routes reached, and its race found', async () => {
    const result = await search(file, [], { only: [racy] })
    expect(result.routes.filter(({ state }) => state === 'failed')).toEqual([])
    expect(result.routes).toHaveLength(7)
    expect(result.findings.map(({ id }) => id)).toEqual([expect.stringContaining(`: ${racy} twice`)])
  })

  test('with meaningless names', async () => {
    const result = await search(file, NAMES, { only: ['nothing'] })
    expect([reached(result), result.routes.length]).toEqual([7, 7])
  })
})
