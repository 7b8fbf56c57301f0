/** Runs a whole test for a runner in whose sandbox programs cannot run. */
import { assertPasses, type AssertPassesOptions, SimulationFailure } from 'seedbed/test'
import { serve } from '../campaign/threads/thread.js'
import { loaded, type Subject } from '../load/subject.js'
import type { Outcome } from './report-failure.js'

async function test(
  { options, ...subject }: Subject & { readonly options: AssertPassesOptions },
  onWarning: (text: string) => void,
): Promise<Outcome | undefined> {
  const { scenario, ...code } = await loaded(subject)
  const { file, member } = subject.reference
  console.warn = onWarning
  try {
    await assertPasses(scenario, { ...options, ...code, module: { file: file!, export: member } })
    return undefined
  } catch (error) {
    if (error instanceof SimulationFailure) return { verdict: error.verdict, message: error.message }
    throw error
  }
}

serve({ test })
