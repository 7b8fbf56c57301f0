/** The part of a worker that runs inside its test. It only runs seeds: the parent judges, shrinks and stores. */
import { connect } from 'node:net'
import { getVariablesVersion, listDeclaredVariables } from '../../../runs/secrets/variables.js'
import { getClusterMetadata, type ResolvedImport } from '../../../engine/kernel/member-state.js'
import { preventsCampaignPass } from '../../../runs/run/run-result.js'
import { takeWorkerSnapshot } from '../loader-mismatch.js'
import type { ApiCampaignJob } from '../options.js'
import { type AnnotatedRunSummary, runSeeds } from '../runs.js'
import { receive, send, type ToWorker } from './channel.js'
import type { CampaignCall } from './call.js'

/** Runs tasks until the parent closes the connection. It never returns, so that the code after the call does not run. */
export async function serveParent({ code, source }: ApiCampaignJob, call: CampaignCall): Promise<never> {
  const socket = connect(call.parent!.address)
  const imports: ResolvedImport[] = []
  const signal = { aborted: false }
  let sentVersion: number | undefined
  const onRun = (run: AnnotatedRunSummary): void => {
    // The parent runs this seed itself.
    if (preventsCampaignPass(run)) return void (signal.aborted = true)
    const variables = sentVersion === getVariablesVersion() ? undefined : listDeclaredVariables()
    sentVersion = getVariablesVersion()
    send(socket, { run, imports: imports.splice(0), variables })
  }
  send(socket, { snapshot: source.outer && takeWorkerSnapshot(source.outer) })
  getClusterMetadata(code.scenario.options(code.parameters).servers.process)?.logImports((one) =>
    imports.push(one),
  )
  let working = Promise.resolve()
  receive(socket, (task: ToWorker) => {
    signal.aborted = task === 'abort'
    // The parent also meets an error itself.
    const end = (): void => send(socket, { done: true })
    if (task !== 'abort') working = runSeeds(code, task, onRun, signal).then(end, end)
  })
  await new Promise((resolve) => socket.on('close', resolve))
  signal.aborted = true
  await working
  // A script has no runner, and may catch the error. A runner still calls its hooks.
  if (call.test.title === undefined) process.exit()
  throw new Error('this worker of seedbed has ended')
}
