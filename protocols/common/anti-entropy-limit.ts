import type { Check } from 'seedbed'
import { PASS } from 'seedbed/check'
import { settingOf } from './setting-of.js'

/**
 * Adapts a check of convergence to the option `antiEntropy` of the running servers. If they compare their data too rarely for its time
 * limit, a difference proves no bug, so the run is undecided.
 *
 * @param countRounds - returns how many comparisons each of `count` servers may need
 */
export function requireAntiEntropy(check: Check, countRounds: (count: number) => number): Check {
  return {
    ...check,
    monitor(run) {
      const monitor = check.monitor(run)
      const servers = run.nodes.filter(({ role }) => role === 'server')
      const longest = Math.floor(check.fairPhase! / countRounds(servers.length))
      const isTooRare = (): boolean =>
        servers
          .map((node) => settingOf(node, 'antiEntropy') ?? longest)
          .some((ms) => ms === 0 || ms > longest)
      return {
        ...monitor,
        changed(node) {
          const finding = monitor.changed?.(node)
          return finding && isTooRare() ? undefined : finding
        },
        end(end) {
          const result = monitor.end?.(end) ?? PASS
          if (result.verdict !== 'fail' || !isTooRare()) return result
          const reason = `${check.name}: the servers still differ, but compare their data too rarely for this check. Set antiEntropy to between 1 and ${longest} ms, or omit the check`
          return { verdict: 'undecided', reason }
        },
      }
    },
  }
}
