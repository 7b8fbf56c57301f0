/** The messages between a test and its worker. */
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { deserialize, serialize } from 'node:v8'
import type { Variable } from '../../../runs/secrets/variables.js'
import type { ResolvedImport } from '../../../engine/kernel/member-state.js'
import type { WorkerSnapshot } from '../loader-mismatch.js'
import type { AnnotatedRunSummary, SeedsTask } from '../runs.js'

export type ToWorker = SeedsTask | 'abort'

/** The first message is a snapshot. `done` ends a task. */
export interface FromWorker {
  readonly snapshot?: WorkerSnapshot | undefined
  readonly run?: AnnotatedRunSummary
  /** The imports that members have made for the first time. */
  readonly imports?: readonly ResolvedImport[]
  /** The secrets that the worker knows, if they have changed. */
  readonly variables?: readonly Variable[] | undefined
  readonly done?: true
}

export function send(socket: Socket, message: ToWorker | FromWorker): void {
  socket.write(`${serialize(message).toString('base64')}\n`)
}

/** Calls `onMessage` for each message. An error only closes the socket. */
export function receive(socket: Socket, onMessage: (message: never) => void): void {
  socket.on('error', () => undefined)
  createInterface(socket)
    .on('error', () => undefined)
    .on('line', (line) => {
      // The last line of a killed process may be incomplete.
      if (!socket.readableEnded) onMessage(deserialize(Buffer.from(line, 'base64')) as never)
    })
}
