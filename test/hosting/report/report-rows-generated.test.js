import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { explainRun } from '../../../src/tools/report/causes/explanation.js'
import { buildRows } from '../../../src/tools/report/causes/rows.js'
import { ACTIONS, NODES, runLogged, tokensIn } from './logged-programs.js'

const node = fc.constantFrom(...NODES)
const fault = (name, fields) =>
  fc
    .record({ at: fc.integer({ min: 8, max: 45 }), length: fc.integer({ min: 5, max: 60 }), ...fields })
    .map(({ length, ...rest }) => ({ fault: name, until: rest.at + length, ...rest }))
const rate = fc.constant(0.5)
const faults = fc
  .tuple(
    fault('crash', { node }),
    fault('pause', { node }),
    fault('disk-slow', { node, by: fc.constant(15) }),
    fault('replay', { node, rate }),
    ...['loss', 'duplicate'].map((name) => fault(name, { rate })),
  )
  .chain((all) => fc.subarray(all))
const action = fc.record({
  action: fc.constantFrom(...ACTIONS),
  peer: fc.nat(1),
  ms: fc.constantFrom(1, 7, 30),
})
const script = fc.array(fc.array(action, { maxLength: 4 }), { maxLength: 40, size: 'max' })

/** Returns the tokens of what a row says that its step has done. */
const claimsOf = ({ trigger, change }) =>
  /restarted|start function|reaches the disk/.test(trigger) ? [] : tokensIn(change)
const isAt = (row, { node, at }) => row.nodes.includes(node) && row.at === at

function compareEffects(rows, log) {
  const isOf = (row, entry) => isAt(row, entry) && new RegExp(`^${entry.trigger}`).test(row.trigger)
  const missing = log.filter(
    (entry) =>
      !entry.tokens.every((token) =>
        rows.some(
          (row) => isOf(row, entry) && (claimsOf(row).includes(token) || row.change.includes('goes down')),
        ),
      ),
  )
  const invented = rows.filter(
    (row) =>
      !claimsOf(row).every((token) => log.some((entry) => isOf(row, entry) && entry.tokens.includes(token))),
  )
  return [
    ...missing.map((entry) => `no row for ${JSON.stringify(entry)}`),
    ...invented.map((row) => `false row: ${format(row)}`),
  ]
}

/** No fault corrupts a message, and each arrival after the first is a duplicate. */
function compareArrivals(rows) {
  const seen = new Set()
  return rows.flatMap((row) => {
    const [token] = /^←(?!.*continued)/.test(row.trigger) ? tokensIn(row.trigger) : []
    const isWrong =
      token && (seen.has(token) !== row.trigger.includes('duplicate') || row.trigger.includes('corrupted'))
    seen.add(token)
    return isWrong ? `false arrival: ${format(row)}` : []
  })
}

function compareLosses(rows, log, recovered) {
  const crash = rows.find(({ trigger }) => trigger.startsWith('crashed'))
  if (crash === undefined) return []
  const lost = log
    .flatMap(({ node, at, tokens }) => (crash.nodes.includes(node) && at <= crash.at ? tokens : []))
    .filter((token) => token.startsWith('w') && !recovered.get(crash.nodes[0]).includes(token))
  return String(lost.sort()) === String(tokensIn(crash.trigger).sort())
    ? []
    : [`lost ${lost}: ${format(crash)}`]
}

const format = ({ at, nodes, trigger, change }) => `${at} ${nodes} ${trigger} | ${change}`

describe('the rows of a failure report', () => {
  it.each([
    ['processes', 0, false],
    ['members', 3, false],
    ['members with sockets', 3, true],
    ['members with sockets beside a process', 2, true],
  ])(
    'match the independent log of a generated program that runs as %s',
    async (_, memberCount, hasSockets) => {
      const agrees = async (program) => {
        const { result, log, recovered } = await runLogged({ ...program, memberCount, hasSockets })
        expect(result.violations.map(({ message }) => message)).toEqual(['always'])
        const rows = buildRows(explainRun(result, { most: Infinity }), result.virtualMs).filter(
          ({ step }) => step,
        )
        const problems = [
          ...compareEffects(rows, log),
          ...compareArrivals(rows),
          ...compareLosses(rows, log, recovered),
        ]
        if (problems.length > 0) throw new Error([...problems, '', ...rows.map(format)].join('\n'))
      }
      await fc.assert(fc.asyncProperty(fc.record({ script, faults, seed: fc.nat(1000) }), agrees), {
        seed: 1,
        numRuns: 15,
        endOnFailure: true,
      })
    },
  )
})
