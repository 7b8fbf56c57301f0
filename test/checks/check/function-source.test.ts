import { expect, it } from 'vitest'
import {
  hasNoEffect,
  lacksReturn,
  maySay,
  returnsOnlyFalse,
  writesTextForFalse,
} from '../../../src/checks/check/function-source.js'

it.each([
  [lacksReturn, true, '({ nodes }) => { nodes.length === 2 }'],
  [lacksReturn, true, 'n => { n.all.forEach((one) => { if (one.bad) return true }) }'],
  [lacksReturn, true, "changed({ a = {} }) { if (a) return; log('return 1') /* return 2 */ }"],
  [lacksReturn, true, 'function (n) { n.all.some(function (one) { return one.bad }) }'],
  [lacksReturn, false, '({ nodes }) => nodes.find((n) => { n.bad })'],
  [lacksReturn, false, '() => ({ a: 1 })'],
  [lacksReturn, false, 'n => { n.all.forEach(() => { }); if (n.bad) { return true } }'],
  [lacksReturn, false, 'n => { for (const one of n.map((x) => x)) { if (one) return(one) } }'],
  [lacksReturn, false, 'n => { const f = function () {}; if (f(n)) { return!0 } }'],
  [lacksReturn, false, 'n => { expect(n).toBe(1) }'],
  [lacksReturn, false, "n => { if (/['{]/.test(n)) return 'odd' }"],
  [lacksReturn, false, 'n => { if (/^https?:\\/\\//.test(n)) return true }'],
  [lacksReturn, false, "n => {\n if (/it's/.test(n)) return 'odd'\n}"],
  [lacksReturn, false, 'function () { [native code] }'],
  [returnsOnlyFalse, true, 'n => { if (!n) return; if (n.stock < 0) return false }'],
  [returnsOnlyFalse, false, "n => { if (!n) return false; return 'oversold' }"],
  [returnsOnlyFalse, false, 'n => { return false || describe(n) }'],
  [hasNoEffect, true, "n => { const { stock } = n; if (stock <= 0) 'oversold' }"],
  [hasNoEffect, false, 'n => { seen.add(n) }'],
  [hasNoEffect, false, 'n => { last = n }'],
  [lacksReturn, false, 'n => { n.stock.should.be.true }'],
  [writesTextForFalse, true, 'n => n.ok || `stock ${n.stock}`'],
  [writesTextForFalse, true, "n => { if (n.bad) return 'oversold'; return true }"],
  [writesTextForFalse, false, "n => n.role === 'leader' && n.id"],
  [writesTextForFalse, false, "n => (n.role === 'a' || 'b' in n) && n.id"],
  [writesTextForFalse, false, "n => n.leader || ''"],
  [maySay, true, "n => n.bad && 'oversold'"],
  [maySay, true, 'n => n.up && (one(n) || other?.(n))'],
  [maySay, false, "n => n.role !== 'leader' || n.stock >= 0"],
  [maySay, false, 'run => run.history.every((one) => one.ok)'],
])('%$: a rule reads a source', (rule, expected, source) => {
  expect(rule({ toString: () => source } as never), source).toBe(expected)
})
