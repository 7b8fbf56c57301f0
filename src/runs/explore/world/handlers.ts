import {
  canIgnoreMessages,
  describeMissingReceive,
  describeMissingTimeout,
} from '../../../engine/kernel/missing-handler.js'
import { createProcess } from '../../../engine/kernel/process.js'
import { copyIfHasBytes } from '../../../engine/kernel/seal.js'
import type {
  ClientFactory,
  ClientProcess,
  NodeId,
  Process,
  ProcessFactory,
} from '../../../engine/kernel/index.js'
import type { MessageTable } from './messages.js'
import { PlainStyleError } from '../plain-style-error.js'
import { PLAIN_STATE_ADVICE } from './snapshots.js'
import { type HandlerExecution } from './handler-execution.js'
import type { ExploredEnv } from './explored-env.js'

/** The mutable copy of a process that handles the current event. */
interface LiveProcess {
  process: Process | null
  /** The number of operations that this process has started, if it is a client. */
  asked: number
}

/** Passes events to the handlers of processes. */
export class HandlerDispatcher {
  constructor(
    private readonly sites: readonly ExploredNode[],
    private readonly messages: MessageTable,
    /** Whether a client starts its next operation as soon as possible, in the same step. */
    private readonly atOnce: boolean,
  ) {}

  /** Calls the process's handler for an event. @param copy - transforms a message before the process receives it */
  handle(
    site: ExploredNode,
    event: LocalEvent,
    step: HandlerExecution,
    live: LiveProcess,
    copy = (message: unknown) => message,
  ): void {
    switch (event.kind) {
      case 'start':
        live.process = createProcess(site.factory, site.env)
        this.settled(site, step, live.process.start?.())
        break
      case 'deliver': {
        const { from, message } = this.messages.all[event.message]
        const process = live.process!
        const sender = this.sites[from].id
        if (process.receive === undefined && !canIgnoreMessages(process, site.role))
          throw new TypeError(describeMissingReceive(site.id, sender, process))
        this.settled(site, step, process.receive?.(copy(copyIfHasBytes(message)), sender))
        break
      }
      case 'timeout':
        step.timers.delete(event.timer)
        if (live.process!.timeout === undefined)
          throw new TypeError(describeMissingTimeout(site.id, event.timer))
        this.settled(site, step, live.process!.timeout(event.timer))
        break
      case 'invoke':
        this.invoke(site, step, live)
    }
    while (this.atOnce && !step.open && live.asked < site.operations.length) this.invoke(site, step, live)
  }

  private invoke(site: ExploredNode, step: HandlerExecution, live: LiveProcess): void {
    const input = site.operations[live.asked]
    const id = site.firstId + live.asked * site.idStep
    live.asked++
    step.open = true
    step.clientEvents.push({ kind: 'invoke', input })
    this.settled(site, step, (live.process as ClientProcess).invoke(copyIfHasBytes(input), id))
  }

  /** Rejects handlers that return a promise. It would continue after the event, which is impossible in an exploration. */
  private settled(site: ExploredNode, step: HandlerExecution, result: unknown): void {
    if (typeof (result as Promise<unknown> | undefined)?.then !== 'function') return
    ;(result as Promise<unknown>).then(undefined, () => undefined)
    step.refuse(new PlainStyleError(site.id, `one of its handlers returns a promise; ${PLAIN_STATE_ADVICE}`))
  }
}

/** The events that can happen at one node. */
export type LocalEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'deliver'; readonly message: number }
  | { readonly kind: 'timeout'; readonly timer: string }
  | { readonly kind: 'invoke' }

/** The data of a model-checked node that is the same in all states. */
export interface ExploredNode {
  readonly index: number
  readonly id: NodeId
  readonly role: 'server' | 'client'
  /** The index of the client; -1 for a server. */
  readonly client: number
  readonly factory: ProcessFactory | ClientFactory
  readonly env: ExploredEnv
  /** The operations of a client, in order. */
  readonly operations: readonly unknown[]
  /** The id of the client's first operation, and the increment to the next. Ids are unique, and increase for each client. */
  readonly firstId: number
  readonly idStep: number
}
