import type { Program } from '../../../hosting/machine/program.js'
import { Closures } from '../../../hosting/node/closures.js'
import { current } from '../../../hosting/node/incarnation.js'
import type { Inspect } from '../../requests/index.js'
import { type Service, sleep } from './service.js'

/** Returns the function that looks into the programs of a service. Only runs that are thrown away use it. */
export const inspectorOf =
  (service: Service): Inspect =>
  async (origin, look) => {
    const [, node, port] = /^http:\/\/(.*):(\d+)$/.exec(origin)!
    let found: { readonly value: ReturnType<typeof look> } | undefined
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
    if (!current()!.effects.env.statusOf(node).up) await service.ready()
    current()!.effects.env.actOn(node, 'inspect', (program: Program) => program.act(inProgram))
    await sleep(0)
    if (found === undefined) throw failure
    return found.value
  }
