import type { NodeId } from '../../../engine/kernel/index.js'
import type { Operation } from '../../../checks/history/index.js'
import type { ClientHistory } from './client-history.js'
import type { LocalState } from './local-state.js'
import type { InFlightIndexes } from './messages.js'
import type { Note } from './handler-execution.js'

/** A node as the properties of a `worldModel` see it. Its process can be read, but not modified. @public */
export interface WorldNode<P = any> {
  readonly id: NodeId
  readonly role: string
  readonly up: boolean
  /** The node's process; null while the node is down. */
  readonly process: P | null
  /** Returns the records of a file on its disk. If the node is down, these are the records that survived. */
  readDisk<R>(file: string): readonly R[]
}

/** A global state as the properties of a `worldModel` see it: nodes, messages in flight and client history. @public */
export interface WorldView<G = any> {
  readonly nodes: readonly WorldNode[]
  /** The operations of the clients and their outcomes. Empty if no history is kept. */
  readonly history: readonly Operation[]
  /** The value of the ghost (history) variables. */
  readonly ghosts: G
  /** The messages in flight. */
  readonly flight: readonly { readonly from: NodeId; readonly to: NodeId; readonly message: any }[]
  /** The uncaught errors of handlers, by node. */
  readonly failures: readonly { readonly node: NodeId; readonly error: string }[]
}

/** A property that must hold in all states of a world model, or in at least one. @public */
export interface WorldProperty<G = any> {
  readonly name: string
  /** `always` (the default): the property must hold in every state. `sometimes`: it must hold in at least one state. */
  readonly kind?: 'always' | 'sometimes'
  holds(world: WorldView<G>): boolean
}

/**
 * History variables: facts about the past that properties need, such as the leader of each term. They are plain data and part of the state.
 * Nodes cannot see them.
 * @public
 */
export interface Ghosts<G = any> {
  readonly initial: G
  /** Returns the history variables after a node has handled an event. `notes` are the handler's `env.note` calls. */
  after(ghosts: G, node: WorldNode, notes: readonly Note[]): G
}

/** An interned value of the ghost (history) variables. */
export interface InternedGhostVariables {
  readonly index: number
  readonly value: unknown
}

/** A global state of a `worldModel`: all nodes and the network. Immutable. @public */
export interface WorldState {
  readonly nodes: readonly LocalState[]
  readonly flight: InFlightIndexes
  readonly history: ClientHistory
  readonly ghosts: InternedGhostVariables
  /** How many losses, duplications and crashes have happened so far, followed by the firings for each timer budget. */
  readonly spent: readonly number[]
}

/** A transition of a `worldModel`, such as a message delivery or a crash. Equal actions are the same object. @public */
export type WorldAction =
  | {
      readonly kind: 'deliver'
      readonly node: number
      readonly message: number
      /** Whether a copy was delivered, so that the message stays in flight. */
      readonly copy: boolean
      readonly crashAfter?: number
      /** Which of the handler's possible outcomes this is. There are several if it draws random numbers. */
      readonly choice: number
    }
  | {
      readonly kind: 'timeout'
      readonly node: number
      readonly timer: string
      readonly crashAfter?: number
      readonly choice: number
    }
  | {
      readonly kind: 'invoke'
      readonly node: number
      /** The index of the operation, from 0. */
      readonly operation: number
      readonly choice: number
    }
  | { readonly kind: 'lose'; readonly node: number; readonly message: number }
  | { readonly kind: 'crash'; readonly node: number }
  | { readonly kind: 'restart'; readonly node: number; readonly crashAfter?: number; readonly choice: number }

/** In a state key, numbers from this value on take three characters, of which the first is 0xffff. */
const LARGE_NUMBER_MARKER = 0xffff

/**
 * Encodes the indexes of a state's interned components as a string, usually with one character for each. All states of a model have the
 * same number of nodes and budgets, so these parts need no separators. The messages come last, because their number varies.
 */
export function encodeStateKey({ nodes, flight, history, ghosts, spent }: WorldState): string {
  const letters: number[] = []
  for (const { index } of nodes) appendNumber(letters, index)
  appendNumber(letters, history.index)
  appendNumber(letters, ghosts.index)
  for (const count of spent) appendNumber(letters, count)
  for (const message of flight) appendNumber(letters, message)
  return String.fromCharCode(...letters)
}

/** Returns the numbers in a key of {@link encodeStateKey}. */
export function decodeStateKey(key: string): number[] {
  const numbers: number[] = []
  for (let at = 0; at < key.length; at++) {
    const letter = key.charCodeAt(at)
    numbers.push(letter < LARGE_NUMBER_MARKER ? letter : (key.charCodeAt(++at) << 16) | key.charCodeAt(++at))
  }
  return numbers
}

function appendNumber(letters: number[], number: number): void {
  if (number < LARGE_NUMBER_MARKER) letters.push(number)
  else letters.push(LARGE_NUMBER_MARKER, number >>> 16, number & 0xffff)
}

/** Returns the key of an action. */
export function encodeActionKey(action: WorldAction): string {
  const { kind, node } = action
  switch (kind) {
    case 'deliver':
      return `${action.copy ? 'c' : 'd'}${action.message}${encodeOutcome(action)}`
    case 'lose':
      return `l${action.message}`
    case 'timeout':
      return `t${node}/${action.timer}${encodeOutcome(action)}`
    case 'restart':
      return `s${node}${encodeOutcome(action)}`
    case 'invoke':
      return `i${node}/${action.operation}/${action.choice}`
    case 'crash':
      return `x${node}`
  }
}

function encodeOutcome({
  choice,
  crashAfter,
}: {
  readonly choice: number
  readonly crashAfter?: number
}): string {
  if (crashAfter !== undefined) return `!${crashAfter}/${choice}`
  return choice === 0 ? '' : `/${choice}`
}
