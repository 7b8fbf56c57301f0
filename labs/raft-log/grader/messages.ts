import type { Talk } from 'seedbed/lab'
import { BEAT } from '../../common/raft'
import { fromNow, until } from '../../common/talk'

/** Returns the `leaderCommit` that the leader n1 tells. It may commit when its timer runs out, and tell that with the next heartbeat. */
export async function committed(talk: Talk, expected: number): Promise<number> {
  const listener = fromNow(talk)
  const heartbeats = () => listener.all(({ to, leaderCommit }) => to === 'n2' && leaderCommit >= 0)
  const isFinal = () =>
    new Set(heartbeats().map(({ at }) => at)).size > 1 && heartbeats().at(-1)!.leaderCommit >= expected
  await until(talk, isFinal, 2 * BEAT)
  const told = listener.all(({ leaderCommit }) => leaderCommit >= 0).map(({ leaderCommit }) => leaderCommit)
  if (told.length === 0) talk.broken(`the leader n1 sends no leaderCommit for ${2 * BEAT} ms`, 'heartbeat')
  return Math.max(...told)
}
