import { formatValue } from '../../engine/input/index.js'

/** The thread that watches this one, if this one runs a command. */
interface Supervision {
  interrupt(): void
  during<T>(activity: { readonly what: string }, work: () => Promise<T>): Promise<T>
}

let supervision: Supervision | undefined

/** Reports each loading of a module, and each interrupt that a module causes. */
export function superviseLoading(by: Supervision): void {
  supervision = by
}

export const asLoading = <T>(file: string, load: () => Promise<T>): Promise<T> =>
  supervision?.during({ what: `loading ${file}` }, load) ?? load()

let refused = false

/** Makes calls that would end this process throw an error, so that a scenario cannot end the command before it prints its verdict. */
export function refuseEndings(): void {
  if (refused) return
  refused = true
  for (const name of ['exit', 'reallyExit', 'abort'] as const)
    Object.assign(process, { [name]: (...given: unknown[]) => refuse(name, given) })
  const kill = process.kill.bind(process)
  process.kill = (pid, signal) => {
    const own = Number(pid) === process.pid && signal !== 0
    if (own && signal !== 'SIGINT')
      refuse(
        'kill',
        ['process.pid', signal].filter((part) => part !== undefined),
      )
    // Interrupts the command, as Ctrl-C does.
    if (own) supervision?.interrupt()
    return kill(pid, signal)
  }
}

function refuse(name: string, given: readonly unknown[]): never {
  throw new Error(`process.${name}(${given.map(formatValue).join(', ')}) was called, which would end seedbed`)
}
