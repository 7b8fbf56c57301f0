/** The environment of a process that contains protocols. It rejects the names that belong to them. */
import { asTestMistake, formatValue, InputError } from '../../../engine/input/input-error.js'
import { isEnveloped } from '../../../engine/kernel/embedding.js'
import type { Env } from '../../../engine/kernel/index.js'
import { DISPLAY_VALUE } from '../../../engine/kernel/shown-as.js'
import { NOTE_KINDS } from './part-env.js'
import type { Part } from './part.js'

type Guard = (...args: any[]) => void

/** Returns an `env` that throws an `InputError` if the process uses a timer, file, note, stream or message of one of its protocols. */
export function createHostEnv(env: Env, parts: readonly Part[]): Env {
  const reject = (part: Part, what: string, name: string): never => {
    const problem = `${env.id} uses ${what} ${formatValue(name)}, which is reserved for this protocol. Rename it, or the protocol.`
    throw asTestMistake(new InputError(`embed("${part.name}")`, problem))
  }
  const guardName =
    (what: string, isReserved = (part: Part, name: string): boolean => part.owns(name)): Guard =>
    (name: unknown) => {
      if (typeof name !== 'string') return
      for (const part of parts) if (isReserved(part, name)) reject(part, what, name)
    }
  const guardMessage: Guard = (_to, message: unknown) => {
    if (!isEnveloped(message)) return
    for (const part of parts)
      if (part.name === message.$in) reject(part, 'a message with the field $in:', message.$in)
  }
  const [timer, file] = [guardName('the timer'), guardName('the file')]
  const guarded = addGuards(env, {
    setTimer: timer,
    cancelTimer: timer,
    send: guardMessage,
    call: guardMessage,
    random: guardName('the random stream'),
    note: guardName('the note', isNoteOf),
  })
  // Reading a file of the protocol changes nothing, but `recover` may truncate it.
  const disk = addGuards(env.disk, { append: file, truncate: file, replace: file, recover: file })
  return Object.defineProperty(guarded, 'disk', { value: disk })
}

const isNoteOf = (part: Part, kind: string): boolean =>
  part.owns(kind) ||
  kind === NOTE_KINDS.ask(part.name) ||
  kind === NOTE_KINDS.answer(part.name) ||
  kind.startsWith(NOTE_KINDS.ofClient(part.name, ''))

/** Returns an object that inherits from `target`, and calls a guard before each of these methods. Reports show it as `target`. */
function addGuards<T extends object>(target: T, guards: { readonly [K in keyof T]?: Guard }): T {
  const guarded = Object.create(target, { [DISPLAY_VALUE]: { value: () => target } }) as T
  for (const [name, guard] of Object.entries(guards) as [keyof T, Guard][]) {
    const value = (...args: unknown[]): unknown => {
      guard(...args)
      return Reflect.apply(target[name] as Guard, target, args)
    }
    Object.defineProperty(guarded, name, { value, writable: true, configurable: true })
  }
  return guarded
}
