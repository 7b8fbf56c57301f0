/** Maps the `storageModel` of a plan to the behaviour of members and programs, so that a stored failure replays as it was recorded. */
import type { HostEnv } from '../../engine/kernel/index.js'
import { defaultsOf } from './node-defaults.js'

/** The first storage model with each behaviour. Release 1.2.0 has model 1, 1.3.0 has 2, and 1.4.0 has 3. */
const FIRST_MODELS = {
  /** Each step of an asynchronous storage call is an event. Otherwise reads take no time. */
  timesStorageCalls: 2,
  /** `memberClient` calls the outermost role, and reads the field `role` of an instance without a view. */
  choosesMembersByRole: 2,
  /** `persist` also delays handles, nested reads and the flushes of adapters, and looks for unlisted writes. */
  followsInnerCalls: 3,
  /** `persist` hands the data of a named store to the next store with that name. */
  reopensNamedStores: 3,
  /** Two lines of a member's start open two stores, even with one name. */
  separatesStoresByLine: 4,
  /** `store.set` is durable at once in an adapter with fields or synchronous methods, which could show the write. */
  flushesVisibleWrites: 4,
  /** The methods of a persisted store pass data to each other without copies. */
  sharesInnerResults: 4,
  /** The statements of sqlite3 run in parallel, unless `serialize` is in effect. Otherwise they run in order. */
  runsSqliteInParallel: 4,
}

export type MemberBehaviour = Readonly<Record<keyof typeof FIRST_MODELS, boolean>>

const behaviours: MemberBehaviour[] = []

export function getBehaviour(env: HostEnv): MemberBehaviour {
  const { storageModel } = defaultsOf(env)
  return (behaviours[storageModel] ??= Object.fromEntries(
    Object.entries(FIRST_MODELS).map(([flag, first]) => [flag, storageModel >= first]),
  ) as MemberBehaviour)
}
