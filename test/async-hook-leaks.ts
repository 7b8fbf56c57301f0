// A setup file that fails a test file which leaves an async hook enabled. Files share a process, so the hook would
// slow down later files and rule out the fast mode of the determinism guard there.
import { afterAll } from 'vitest'
import { hasPromiseAsyncIds } from '../src/engine/kernel/guard/host.js'

const wasEnabled = hasPromiseAsyncIds()

afterAll(() => {
  if (!wasEnabled && hasPromiseAsyncIds())
    throw new Error('This file left an AsyncLocalStorage or an async hook enabled. Call its disable().')
})
