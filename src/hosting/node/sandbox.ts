/** jest and vitest's `vmThreads` give each test file its own global object. They run one file at a time in each thread. */
import realProcess from 'node:process'
import { isMainThread } from 'node:worker_threads'

let sandbox: WeakRef<typeof globalThis> | undefined

export function setTestRealm(realm: typeof globalThis): void {
  sandbox = new WeakRef(realm)
}

/** Returns the global object of the running test file. */
export const getTestRealm = (): typeof globalThis => sandbox?.deref() ?? globalThis

/** Returns whether vitest runs the test. The threads of a campaign only inherit its variable. */
export const isInVitest = (): boolean =>
  '__vitest_worker__' in getTestRealm() || (!isMainThread && realProcess.env.VITEST === 'true')
