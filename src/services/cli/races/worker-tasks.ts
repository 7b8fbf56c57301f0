/** The work of `seedbed races` in a worker thread. */
import type { MessagePort } from 'node:worker_threads'
import type { RacesOptions } from 'seedbed/races'
import type { Confirmed, RaceRunner, Searched } from '../../races/runner.js'
import type { Attempt } from '../../races/candidates.js'
import { refused } from '../../../tools/files/bad-input.js'
import type { Reference } from '../../../tools/files/reference.js'
import { loadScenario } from '../../../tools/load/scenario.js'

/** A search, as plain data for another thread, which loads the code itself. */
export interface RacesSubject {
  readonly reference: Reference
  readonly options: Omit<RacesOptions, 'signal' | 'onProgress'>
}

export interface BatchTask extends RacesSubject {
  readonly batch: number
  /** Receives the progress. */
  readonly port: MessagePort
  /** Contains 1 once the search should end. Shared memory, because a thread receives no messages during a run. */
  readonly aborted: Int32Array
}

export interface ConfirmTask extends RacesSubject {
  readonly attempts: readonly Attempt[]
}

/** A thread works for one search, so it reads the documents once. */
let runner: RaceRunner | undefined

async function withRunner<T>(
  { reference, options }: RacesSubject,
  work: (runner: RaceRunner) => Promise<T>,
): Promise<T> {
  const scenario = await loadScenario(reference, 'scenario')
  try {
    return await work(
      (runner ??= new (await import('../../races/internal.js')).RaceRunner(scenario, options)),
    )
  } catch (error) {
    throw refused(error, `the search in ${scenario.name} has failed`)
  }
}

export function searchBatch({ batch, port, aborted, ...subject }: BatchTask): Promise<Searched> {
  return withRunner(subject, (own) =>
    own.search(batch, {
      onProgress: (state) => port.postMessage(state),
      isAborted: () => Atomics.load(aborted, 0) === 1,
    }),
  )
}

export function confirmRace({ attempts, ...subject }: ConfirmTask): Promise<Confirmed | string> {
  return withRunner(subject, (own) => own.confirm(attempts))
}
