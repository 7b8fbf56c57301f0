import type { Operation } from '../history/index.js'

/** Returns the status of an operation whose output is an HTTP response; undefined for other operations. */
export function getHttpStatus({ output }: Pick<Operation<any, any>, 'output'>): number | undefined {
  const { statusCode, status = statusCode } = Object(output) as Readonly<Record<string, unknown>>
  return typeof status === 'number' && status >= 100 && status < 600 ? status : undefined
}

/** Returns whether a client saw an operation succeed. An HTTP status of 400 or above counts as a rejection. @public */
export function isConfirmed(operation: Operation<any, any>): boolean {
  return operation.outcome === 'ok' && (getHttpStatus(operation) ?? 200) < 400
}
