import type { Program } from '../machine/program.js'
import { Closures } from './closures.js'
import { current, type Incarnation } from './incarnation.js'

/** The objects of a running program. */
interface Inspected {
  /** The functions that handle the requests at one port. */
  readonly listeners: readonly unknown[]
  readonly modules: NonNullable<Incarnation['modules']>
  readonly closures: Closures
}

/**
 * Calls `look` in an event of the program at an origin such as `http://api:3000`. Runs in a client, and only in runs that are thrown away.
 *
 * @internal
 */
export async function inspectProgram<T>(origin: string, look: (program: Inspected) => T): Promise<T> {
  const [, node, port] = /^http:\/\/(.*):(\d+)$/.exec(origin)!
  let found: { readonly value: T } | undefined
  let failure: unknown = new Error('the program does not run')
  const inProgram = (): void => {
    const { tcp, modules = {} } = current()!
    const server = [...tcp.servers].find((one) => one.port === Number(port))?.owner
    const closures = new Closures()
    try {
      found = { value: look({ listeners: server?.listeners('request') ?? [], modules, closures }) }
    } catch (error) {
      failure = error
    } finally {
      closures.close()
    }
  }
  current()!.effects.env.actOn(node, 'inspect', (program: Program) => program.act(inProgram))
  await new Promise((resolve) => void setTimeout(resolve, 0))
  if (found === undefined) throw failure
  return found.value
}
