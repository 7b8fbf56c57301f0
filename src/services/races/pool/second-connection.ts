import type { StatementInFlight } from '../trials/line.js'

const SQL =
  /^\s*(?:\/\*[^]*?\*\/\s*)?(?:begin|start transaction|select\s|with\s|call\s|insert\s+(?:ignore\s+)?into|delete\s+from|update\s[^]*\sset\s)/i
const BEGIN = /^\s*(?:begin|start transaction)\b/i
const END = /\b(?:commit|rollback)(?:\s+(?:work|transaction))?\s*;?\s*$/i

/** A statement after which a request may keep its connection while it uses a second one. */
export interface Holding {
  /** Its position among the statements of the request. */
  readonly statement: number
  /** Whether it begins a transaction. Otherwise the connection may also have returned to its pool. */
  readonly isTransaction: boolean
}

/** Returns whether a statement uses another connection than the last one to its server. Only clients of SQL servers keep a connection of a pool. */
export function changesConnection(steps: readonly StatementInFlight[], at: number): boolean {
  const { server, line } = steps[at]
  const last = steps.slice(0, at).findLast((step) => step.server === server)
  return last !== undefined && last.line !== line && SQL.test(steps[at].text)
}

/** Returns the begin of a transaction during which a request uses another connection, or else the last statement before it changes its connection. */
export function holdingIn(steps: readonly StatementInFlight[]): Holding | undefined {
  const changes = [...steps.keys()].filter((at) => changesConnection(steps, at))
  for (const at of changes) {
    const isOpen = (begin: StatementInFlight, i: number): boolean =>
      BEGIN.test(begin.text) &&
      begin.server === steps[at].server &&
      begin.line !== steps[at].line &&
      !steps
        .slice(i, at)
        .some(({ line, text, commits }) => line === begin.line && (commits ?? END.test(text)))
    const statement = steps.slice(0, at).findIndex(isOpen)
    if (statement !== -1) return { statement, isTransaction: true }
  }
  if (changes.length === 0) return undefined
  const statement = steps
    .slice(0, changes[0])
    .findLastIndex(({ server }) => server === steps[changes[0]].server)
  return { statement, isTransaction: false }
}
