/** Ends a runner, and the processes that it has started. */
import type { ChildProcess } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'

/** Whether a runner gets its own process group. On Windows, the children of a Node process end with it. */
export const HAS_PROCESS_GROUPS = process.platform !== 'win32'

/** A file beside the preloaded module. */
export const ENDED_FILE = 'ended'

/** The variable with the process id of the runner's parent. The runner deletes it, so that its own children lack it. */
export const STARTED_BY = 'SEEDBED_STARTED_BY'

const POLL_MS = 20
const SIGTERM_GRACE_MS = 300

/**
 * Code that follows `HOLD_TIMERS_SCRIPT` in the preloaded module. It ends the runner if its parent is killed, five seconds after the parent has
 * written `ENDED_FILE`, or if only open handles keep `node:test` running. `--test-force-exit` would skip the tests that follow a top-level `await`.
 * Ctrl-C may end the parent before it has removed the folder of this module, so a worker and an orphaned runner remove it themselves.
 */
export const EXIT_WHEN_DONE_SCRIPT = `
if (process.env.${STARTED_BY} === '${process.pid}' && require('node:worker_threads').isMainThread) {
  delete process.env.${STARTED_BY}
  const { existsSync, rmSync } = require('node:fs')
  const removeFolder = () => { try { rmSync(__dirname, { recursive: true }) } catch {} }
  // The socket of a worker is in this folder.
  if (process.env.SEEDBED_PARENT?.includes(require('node:path').basename(__dirname))) process.on('exit', removeFolder)
  let loading, isLoaded, idlePolls = 0, latePolls = 0
  const exit = process.exit.bind(process)
  setInterval(() => {
    if (existsSync(__dirname + '/${ENDED_FILE}')) latePolls++
    if (process.ppid !== ${process.pid} || latePolls > 20) {
      if (process.ppid !== ${process.pid}) removeFolder()
      process.kill(-process.pid, 'SIGKILL')
    }
    const { subtests = [], hooks } = rootTest ?? {}
    const started = [...subtests, ...(hooks?.after ?? []).filter((one) => one.startTime)]
    idlePolls = subtests.length > 0 && working === 0 && started.every((one) => one.endTime) ? idlePolls + 1 : 0
    if (idlePolls < 8) return
    if (isLoaded || process.mainModule) exit()
    const onLoad = () => ((isLoaded = true), (idlePolls = 4))
    loading ??= import(require('node:url').pathToFileURL(process.argv[1])).then(onLoad, onLoad)
  }, 250).unref()
}`

export async function endRunner(child: ChildProcess): Promise<void> {
  if (!HAS_PROCESS_GROUPS || child.pid === undefined) return void child.kill()
  try {
    process.kill(-child.pid, 'SIGTERM')
    for (let waited = 0; waited < SIGTERM_GRACE_MS; waited += POLL_MS) {
      await sleep(POLL_MS)
      process.kill(-child.pid, 0)
    }
    process.kill(-child.pid, 'SIGKILL')
  } catch {
    // No process of the group is left.
  }
}
