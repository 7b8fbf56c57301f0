/** Runs one command: in a thread that `main.ts` supervises, or in the main thread for `list`, `check`, `real` and a process that is debugged. */
import { existsSync } from 'node:fs'
import { findThrowLocation, appendLocation } from '../../engine/input/index.js'
import { errorText } from '../files/error-text.js'
import type { Exit } from './exit-code.js'
import { leftOpen } from '../load/left-open.js'
import { superviseLoading } from '../load/supervised.js'
import { sanitizeText } from '../report/text/safe-text.js'
import { shareHeartbeat } from '../campaign/threads/heartbeat.js'
import { supervision } from './supervised/supervision.js'
import { filterOutput, makeOutputSynchronous } from './supervised/output-streams.js'
import { concealMessage } from '../../runs/secrets/conceal.js'

// A supervised thread avoids top-level `await`. If it never settled, Node's warning would replace the supervisor's message.
if (supervision === undefined) process.exitCode = await run()
else void run().then((exit) => supervision!.report({ exit, open: leftOpen() }))

async function run(): Promise<Exit> {
  if (supervision !== undefined) {
    shareHeartbeat()
    superviseLoading(supervision)
    makeOutputSynchronous(supervision.columns)
    process.on('uncaughtException', (error: unknown) =>
      supervision!.report({ thrown: formatUncaughtError(error) }),
    )
  }
  filterOutput()
  // Imported only now, because colours depend on where the output goes.
  const { adjustExitForOutputErrors, handleOutputErrors: outliveReaders } =
    await import('./supervised/output-streams.js')
  const services = new URL('./extension.js', import.meta.url)
  if (existsSync(services)) await import(services.href)
  const { main } = await import('./program.js')
  outliveReaders()
  return adjustExitForOutputErrors(await main(process.argv.slice(2)))
}

/** Formats an uncaught error, such as a rejected promise in the scenario file. */
function formatUncaughtError(error: unknown): string {
  return sanitizeText(
    appendLocation(
      `an error was thrown outside of all runs: ${concealMessage(errorText(error))}`,
      findThrowLocation(error),
    ),
  )
}
