import { createProcess, type Env, type Process, type ProcessFactory } from '../../engine/kernel/index.js'
import type { Lab } from './lab.js'

export type Fields = NonNullable<Lab['fields']>

/** A field that the task names and a solution lacks. */
export interface MissingField {
  readonly message: string
  readonly rule: string
  /** The method that has sent the message. */
  readonly method?: string | undefined
  /** The message or the answer. */
  readonly body?: unknown
}

const listed = (names: readonly string[], word = 'and'): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${word} ${names.at(-1)}`

const quoted = (name: string): string => `"${name}"`

/** Describes what a value has in place of a missing field. */
function instead(value: unknown): string {
  if (typeof value !== 'object' || value === null) return `it is ${String(value)}`
  return `it has ${listed(Object.keys(value)) || 'no fields'}`
}

/** Describes the first step of a path that a value lacks. A path applies to each element of an array, and ends at null. */
function lackOf(value: unknown, path: readonly string[], depth = 0): string | undefined {
  if (depth === path.length || (depth > 0 && value === null)) return undefined
  if (depth > 0 && Array.isArray(value)) return value.map((one) => lackOf(one, path, depth)).find(Boolean)
  const object = Object(value) as Record<string, unknown>
  const name = path[depth]
  if (object[name] !== undefined) return lackOf(object[name], path, depth + 1)
  const field = quoted(name) + (depth > 0 ? ` in ${quoted(path[depth - 1])}` : '')
  return name in object
    ? `with undefined in the field ${field}`
    : `without the field ${field}; ${instead(value)}`
}

/** Finds the first field that the messages, the answers or the class of a solution lack. */
export class FieldWatch {
  private first: MissingField | undefined
  private readonly processes: Process[] = []

  /** @param running - returns the method that a node is running. It is called only for the first message that lacks a field */
  constructor(
    private readonly fields: Fields,
    private readonly running: (node: string) => string | undefined,
  ) {}

  /** Returns the same servers, which behave alike and are watched. */
  watching(server: ProcessFactory): ProcessFactory {
    return (env: Env) => {
      const send = env.send.bind(env)
      env.send = (to, body) => {
        if (to !== env.id) this.first ??= this.inMessage(env.id, body)
        send(to, body)
      }
      const process = createProcess(server, env)
      this.processes.push(process)
      if (this.fields.answers !== undefined) this.watchAnswers(env.id, process)
      return process
    }
  }

  /** @param readsClass - whether the test can see the fields of the class */
  missing(readsClass: boolean): MissingField | undefined {
    const { server = [] } = this.fields
    if (this.first !== undefined || !readsClass || this.processes.length === 0) return this.first
    const name = server.find((one) => !this.processes.some((process) => one in process))
    if (name === undefined) return undefined
    return {
      message: `your class has no field ${quoted(name)}`,
      rule: `Keep the names of the task. The lab reads ${listed(server.map(quoted))} of your class.`,
    }
  }

  private watchAnswers(node: string, process: Process): void {
    if (typeof process.serve !== 'function') return
    const serve = process.serve.bind(process) as (...given: unknown[]) => unknown
    const value = (...given: unknown[]): unknown => {
      const answer = serve(...given)
      const read = (body: unknown): void => void (this.first ??= this.inAnswer(node, given[0], body))
      if (answer instanceof Promise) answer.then(read, () => undefined)
      else read(answer)
      return answer
    }
    Reflect.defineProperty(process, 'serve', { value, configurable: true, writable: true })
  }

  private inMessage(node: string, body: unknown): MissingField | undefined {
    const { messages } = this.fields
    if (messages === undefined) return undefined
    const { type } = Object(body) as { readonly type?: string }
    const paths = ['type', ...(type !== undefined && Object.hasOwn(messages, type) ? messages[type] : [])]
    const lack = paths.map((path) => lackOf(body, path.split('.'))).find(Boolean)
    if (lack === undefined) return undefined
    const what = type === undefined ? 'message' : `message ${quoted(type)}`
    return {
      message: `${node} sends a ${what} ${lack}`,
      rule: `Keep the names of the task. Each ${what} has ${listed(paths.map(quoted))}.`,
      method: this.running(node),
      body,
    }
  }

  private inAnswer(node: string, request: unknown, body: unknown): MissingField | undefined {
    const forms = this.fields.answers!(request)
    const lacks = forms.map((names) => names.find((name) => !(name in Object(body))))
    if (forms.length === 0 || lacks.includes(undefined)) return undefined
    const allowed = forms.map((names) => `{ ${names.join(', ')} }`)
    return {
      message: `${node} sends an answer without the field ${listed((lacks as string[]).map(quoted), 'or')}; ${instead(body)}`,
      rule: `Keep the names of the task. The answer to this request is ${listed(allowed, 'or')}.`,
      method: 'serve',
      body,
    }
  }
}
