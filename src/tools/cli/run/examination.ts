import { recordServerState } from '../../../runs/search/internal.js'
import type { Signal } from 'seedbed/search'
import { getStrategy } from '../../load/subject.js'
import { LocalExecutor } from '../../campaign/executor.js'
import type { CampaignContext, CampaignListener } from '../../campaign/job.js'
import { ModuleSource } from '../../campaign/source.js'
import { createFailureWriter } from '../files/keep-failures.js'
import { announceFailure } from '../supervised/known.js'
import { withSeedWatchdog, watchThisThread } from '../threads/watch.js'
import type { RunJob } from './prepare.js'
import { pickSettings } from '../../campaign/declared-options.js'

/** Creates the context in which the command runs a scenario. The caller must close its `source` if any seed has run. */
export function createCampaignContext(
  job: RunJob,
  signal: Signal = { aborted: false },
  listener: CampaignListener = {},
  workers = 1,
): CampaignContext {
  const { scenario, mutant, subject, accepted } = job
  const code = {
    scenario,
    parameters: subject.parameters,
    strategy: getStrategy(subject),
    ...(mutant && { mutant }),
  }
  const source = new ModuleSource(subject)
  recordServerState(scenario, subject.parameters)
  return {
    ...pickSettings(job),
    code,
    source,
    accepted,
    signal,
    executor: new LocalExecutor(code, source, workers, (work, isHere) =>
      withSeedWatchdog(subject, work, isHere),
    ),
    isListed: subject.reference.name !== undefined,
    files: createFailureWriter(job.out, subject.reference),
    explainsAll: job.json,
    shrink: job.shrink ? undefined : 0,
    listener: { onSmokeTest: watchThisThread(scenario.name), onFound: announceFailure, ...listener },
  }
}
