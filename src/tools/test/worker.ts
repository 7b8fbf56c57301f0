/**
 * Runs a whole test in a worker thread. Simulating real Node programs needs the real global object, which a sandbox such as jest's
 * hides.
 */
import { format } from 'node:util'
import type { Signal } from 'seedbed/search'
import { assertPasses, type AssertPassesOptions, SimulationFailure } from 'seedbed/test'
import { getCampaignHooks } from '../campaign/hooks.js'
import { serveTasks } from '../campaign/threads/thread.js'
import { loaded, type Subject } from '../load/subject.js'
import type { FailedTestOutcome, ForwardedConsoleCall } from './report-failure.js'

async function test(
  { options, ...subject }: Subject & { readonly options: AssertPassesOptions },
  onNews: (news: ForwardedConsoleCall) => void,
  signal: Signal,
): Promise<FailedTestOutcome | undefined> {
  const { scenario, ...code } = await loaded(subject)
  const { file, member } = subject.reference
  for (const method of ['log', 'warn'] as const)
    console[method] = (...values) => onNews({ method, text: format(...values) })
  setInterval(onNews, 50, {})
  const position = { ...options.position!, current: { signal } }
  try {
    await assertPasses(scenario, { ...options, ...code, position, module: { file: file!, export: member } })
    return undefined
  } catch (error) {
    if (error instanceof SimulationFailure) return { verdict: error.verdict, message: error.message }
    throw error
  }
}

serveTasks({ test, imports: async (subject: Subject) => getCampaignHooks(await loaded(subject))!.imports() })
