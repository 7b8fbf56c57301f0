import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { COUNTER } from '../../../src/engine/kernel/active-turn.js'
import { withReports } from '../../../src/hosting/node/graph/branches.js'
import { inserted } from '../../../src/tools/system/loops.js'

it.each([
  ['if (out.push(1), 0) out.push(2)\nelse if((out))out.push(3)', ['1 false', '2 true']],
  [
    'switch(out.push(0)){\ncase 0:\ncase 1:out.push(1)\ncase 2:out.push(2);break\ndefault:out.push(3)}',
    ['3 false', '4 false', '5 false', '3 true', '4 true'],
  ],
  ['function* f(){if(yield)out.push(1)}\nconst g=f();g.next();g.next(1)', ['1 true']],
  ['try{throw 7}catch(e){if(e)out.push(e)}\ntry{throw [8]}catch([e]){out.push(e)}', ['caught 7', '1 true']],
  ['(function(error){"use strict";out.push(typeof this)})(1);((error)=>{})(2)', ['caught 2']],
])('reports the branches of %j, and keeps its result with and without a counter', (code, expected) => {
  const reports: string[] = []
  const counter = {
    took: (value: unknown, _: number, line: number) => (reports.push(`${line} ${Boolean(value)}`), value),
    watcher: { caught: (error: number) => reports.push(`caught ${error}`) },
  }
  const resultOf = (text: string, globals = {}): unknown =>
    runInNewContext(`${text}\nout`, { out: [], ...globals })
  const changed = inserted(code, withReports(code, [], 1))
  expect([resultOf(changed), resultOf(changed, { [COUNTER]: counter })]).toEqual([
    resultOf(code),
    resultOf(code),
  ])
  expect(reports).toEqual(expected)
})
