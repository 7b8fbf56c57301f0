/** Runs a whole test in a worker thread, because hosted programs cannot run in a sandbox such as jest's. */
import { format } from 'node:util'
import type { Signal } from 'seedbed/search'
import { assertPasses, type AssertPassesOptions, SimulationFailure } from 'seedbed/test'
import { hooksOf } from '../campaign/hooks.js'
import { serve } from '../campaign/threads/thread.js'
import { loaded, type Subject } from '../load/subject.js'
import type { Outcome, Printed } from './report-failure.js'

async function test(
  { options, ...subject }: Subject & { readonly options: AssertPassesOptions },
  onNews: (news: Printed) => void,
  signal: Signal,
): Promise<Outcome | undefined> {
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

serve({ test, imports: async (subject: Subject) => hooksOf(await loaded(subject))!.imports() })
