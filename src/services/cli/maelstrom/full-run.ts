/** Runs one seed with all requests, and measures what Maelstrom reports about its cost. */
import { type Check, run, type RunResult, type Scenario } from 'seedbed'
import type { Operation } from '../../../checks/history/index.js'
import type { Asked } from '../../../hosting/maelstrom/client.js'
import { allRequests, type Given, SETTLE } from '../../../hosting/maelstrom/parameters.js'
import { cannotRun } from '../../../tools/files/bad-input.js'
import type { Exit } from '../../../tools/cli/exit-code.js'
import { formatLabel } from '../../../tools/cli/output/layout.js'
import { Progress } from '../../../tools/cli/output/progress.js'
import { formatThousands } from '../../../tools/cli/output/table.js'
import type { ExtraOutput } from '../../../tools/cli/run/campaign-output.js'
import { runOneSeed } from '../../../tools/cli/run/one.js'
import type { RunJob } from '../../../tools/cli/run/prepare.js'

/** Returns the figures of the run. If it does not pass, prints it and returns the exit code. */
export async function fullRun(job: RunJob, seed: number): Promise<ExtraOutput | Exit> {
  const given = job.subject.parameters as Given
  const requests = allRequests(given)
  const parameters = { ...given, 'max-requests': Math.max(requests, given['max-requests']) }
  const until = 1000 * given['time-limit'] + SETTLE
  let messages = 0
  const counter: Check = {
    name: 'messages',
    monitor(view) {
      const clients = new Set(view.nodes.filter(({ role }) => role === 'client').map(({ id }) => id))
      messages = 0
      return {
        sent({ from, to }) {
          if (!clients.has(from) && !clients.has(to) && view.now() <= until) messages++
          return undefined
        },
      }
    },
  }
  const counted: Scenario = {
    ...job.scenario,
    options(set) {
      const parts = job.scenario.options(set)
      return { ...parts, checks: [...parts.checks, counter] }
    },
  }
  const progress = new Progress()
  progress.show(() => `one run with all ${formatThousands(requests)} requests`)
  const { verdict, history, faults } = await run(counted, { seed, parameters, quiet: true })
    .catch(cannotRun(seed))
    .finally(() => progress.clear())
  if (verdict !== 'pass') return runOneSeed({ ...job, subject: { ...job.subject, parameters } }, seed)
  const perOperation = Math.round((100 * messages) / history.length) / 100
  const latencies = /^(broadcast|g-set)$/.test(given.workload)
    ? quantiles(stableLatencies(history as Operation<Asked>[]))
    : undefined
  const lines = [
    `${formatLabel('full run')}seed ${seed} passed with ${formatThousands(history.length)} requests${withFaults(faults)}`,
    `${formatLabel('messages')}${perOperation} between servers for each operation (msgs-per-op)`,
    ...(latencies
      ? [
          `${formatLabel('latency')}median ${latencies.median} ms, maximum ${latencies.max} ms until all reads show a value (stable-latencies)`,
        ]
      : []),
  ]
  const figures = {
    seed,
    requests: history.length,
    messagesPerOperation: perOperation,
    stableLatencies: latencies,
  }
  return { lines, json: { fullRun: figures } }
}

function withFaults(faults: RunResult['faults']): string {
  const injected = Object.entries(faults)
    .filter(([name]) => !name.startsWith('setting:'))
    .reduce((sum, [, one]) => sum + one.injected, 0)
  return injected === 0 ? '' : ` and ${injected} ${injected === 1 ? 'fault' : 'faults'}`
}

function quantiles(values: readonly number[]): { readonly median: number; readonly max: number } | undefined {
  const sorted = values.map(Math.round).sort((a, b) => a - b)
  return sorted.length === 0 ? undefined : { median: sorted[sorted.length >> 1], max: sorted.at(-1)! }
}

/** Returns for each acknowledged value the time until the start of the last read that lacks it, ms. This is Jepsen's stable latency. */
export function stableLatencies(history: readonly Operation<Asked>[]): number[] {
  const answered = history.filter(({ outcome }) => outcome === 'ok')
  const adds = answered.filter(({ input }) => input.f === 'add')
  const latencies = adds.map(() => 0)
  for (const { input, invoked, output } of answered) {
    if (input.f !== 'read') continue
    const shown = new Set(output as unknown[])
    adds.forEach((add, i) => {
      if (add.completed! < invoked && !shown.has(add.input.value))
        latencies[i] = Math.max(latencies[i], invoked - add.completed!)
    })
  }
  return latencies
}
