import type { Check, CheckResult, Finding, Monitor, RunView } from 'seedbed'
import { PASS } from 'seedbed/check'

/** Returns the options of a process, or undefined if it does not show them. */
type OptionsOf = (process: any) => object | undefined

const ownOptions: OptionsOf = (process: { settings?: object; options?: object }) =>
  process.settings ?? process.options

/**
 * Makes checks whose constants are options of the running servers, because a variant can change these. If servers have different options, a
 * check fails only if it is violated with those of each server.
 *
 * @param usual - the options to read, with the values for servers that do not show them
 * @param optionsOf - finds the options of a process. Default: its field `settings` or `options`
 */
export function byOptionsOfServers<O extends object>(
  usual: O,
  make: (options: O) => readonly Check[],
  optionsOf: OptionsOf = ownOptions,
): Check[] {
  const read = (process: unknown): O | undefined => {
    const shown = Object.entries(optionsOf(process) ?? {}).filter(
      ([name, value]) => name in usual && value !== undefined,
    )
    return shown.length === 0 ? undefined : { ...usual, ...Object.fromEntries(shown) }
  }
  return make(usual).map((check) => ({
    ...check,
    monitor(run: RunView): Monitor {
      const first = check.monitor(run)
      const monitors = new MonitorsByOptions(first)
      const known = new Set<string>()
      const begin = (options: O): Monitor =>
        keyOf(options) === keyOf(usual)
          ? first
          : (make(options)
              .find(({ name }) => name === check.name)
              ?.monitor(run) ?? {})
      return {
        changed(node) {
          const options =
            node.role !== 'server' || node.process === null || known.has(node.id)
              ? undefined
              : read(node.process)
          if (options !== undefined) {
            known.add(node.id)
            monitors.add(keyOf(options), () => begin(options))
          }
          return monitors.ask((one) => one.changed?.(node))
        },
        ...(first.wrote && { wrote: (node) => monitors.ask((one) => one.wrote?.(node)) }),
        ...(first.noted && { noted: (...note) => monitors.ask((one) => one.noted?.(...note)) }),
        ...(first.kinds && { kinds: first.kinds }),
        ...(first.sent && { sent: (message) => monitors.ask((one) => one.sent?.(message)) }),
        ...(first.received && { received: (message) => monitors.ask((one) => one.received?.(message)) }),
        ...(first.waits && { waits: () => monitors.live.every((one) => one.waits?.() ?? false) }),
        end(end): CheckResult {
          const results = monitors.live.map((one) => one.end?.(end) ?? PASS)
          return results.find(({ verdict }) => verdict !== 'fail') ?? results[0]
        },
      }
    },
  }))
}

const keyOf = (options: object): string => JSON.stringify(options)

/** One monitor for each set of options, as long as it has found nothing. */
class MonitorsByOptions {
  private readonly keys = new Set<string>()
  live: readonly Monitor[]

  /** @param usual - judges until a server shows its options */
  constructor(usual: Monitor) {
    this.live = [usual]
  }

  add(key: string, begin: () => Monitor): void {
    if (this.keys.has(key)) return
    this.live = this.keys.size === 0 ? [begin()] : [...this.live, begin()]
    this.keys.add(key)
  }

  /** Passes an event to all monitors. Returns a finding only if it is that of the last one. */
  ask(judge: (monitor: Monitor) => Finding): Finding {
    for (const monitor of this.live) {
      const finding = judge(monitor)
      if (!finding || finding === true) continue
      if (this.live.length === 1) return finding
      this.live = this.live.filter((other) => other !== monitor)
    }
    return undefined
  }
}
