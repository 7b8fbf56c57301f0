// @ts-nocheck
// Checks with a bound for 10 requests and those of the fair phase.
import { callers, ensure, invariant, nemesis, services } from 'seedbed'
import { eachAnswer } from 'seedbed/check'

const LIMIT = 16

/** Bug in each program: a duplicated request gets a second row. */
function createTable(buggy, check) {
  const table = (env) => ({
    rows: [],
    serve(_request, _from, id) {
      if (buggy || !this.rows.includes(id)) {
        this.rows.push(id)
        env.note('inserted')
      }
      return this.rows.length
    },
  })
  return {
    servers: services({ table }),
    clients: callers('table', { count: 2, requests: 5, request: () => 'insert' }),
    faults: nemesis({ only: ['duplicate'] }),
    duration: 1000,
    checks: [check],
    seeds: 60,
  }
}

export const rowCount = ({ buggy }) =>
  createTable(
    buggy,
    ensure('few-rows', ({ table }) => table.rows.length <= LIMIT),
  )

export const nodeInvariant = ({ buggy }) =>
  createTable(
    buggy,
    invariant(
      'few-rows',
      () =>
        ({ process }) =>
          process?.rows?.length > LIMIT && 'too many rows',
    ),
  )

export const responseRange = ({ buggy }) =>
  createTable(
    buggy,
    eachAnswer('in-range', ({ output }) => (output > LIMIT ? `row ${output} is out of range` : undefined)),
  )

export function totalAtEnd({ buggy }) {
  const monitor = () => {
    let inserts = 0
    return {
      noted(_node, kind) {
        if (kind === 'inserted') inserts++
      },
      end: () =>
        inserts <= LIMIT ? { verdict: 'pass' } : { verdict: 'fail', message: `${inserts} inserts` },
    }
  }
  return createTable(buggy, { name: 'few-inserts', monitor })
}
