/** Decides whether a search has tested enough to pass. */
import { installCommand } from '../../hosting/server/installed/install-command.js'
import { POSTGRESQL } from './remedies.js'
import type { RaceFinding, RacesResult, RouteShare } from './result.js'
import type { Survey } from './survey.js'

const INCOMPLETE = 'the search has ended early'
const NOTHING = 'no request that writes was tested'
const TOO_FEW =
  'fewer than half of the writing routes were raced. Make more of them succeed, or list them as accepted with --accept'

interface Tested extends Pick<RacesResult, 'routes' | 'share'> {
  readonly isComplete: boolean
  readonly survey: Survey
}

/** Returns the reasons why a search cannot pass. */
export function doubtsOf({ isComplete, routes, share, survey }: Tested): string[] {
  const { servers, sources, committers } = survey
  const serial = committers.filter((node) => servers[node]?.startsWith('PGlite'))
  const unread = sources.flatMap((source) => source.unread ?? [])
  const isEmpty = share.writing === 0 || !routes.some(({ state }) => state === 'raced')
  return [
    !isComplete && INCOMPLETE,
    isComplete && (isEmpty ? NOTHING : isTooSmall(share) && TOO_FEW),
    serial.length > 0 &&
      `${serial.join(', ')} ran transactions on PGlite, where they cannot interleave. They need PostgreSQL 12 or later: ${installCommand(POSTGRESQL)}. SEEDBED_POSTGRES can name the folder of its programs`,
    unread.length > 0 &&
      `a document with writing requests cannot be read (${unread[0]}). Correct it, or name the others with --requests`,
  ].filter((doubt) => doubt !== false)
}

const isTooSmall = ({ raced, writing, notRaced, shard }: RouteShare): boolean =>
  2 * (raced + (shard?.leftToOthers ?? 0)) < writing && notRaced.some(({ isAccepted }) => !isAccepted)

export function verdictOf(
  findings: readonly RaceFinding[],
  doubts: readonly string[],
): RacesResult['verdict'] {
  if (findings.some(({ isAccepted }) => !isAccepted)) return 'fail'
  return doubts.length > 0 ? 'undecided' : 'pass'
}

/** Returns the ids of the routes that must be accepted before a search can pass. */
export const routesToAccept = ({ undecided, share }: RacesResult): string[] =>
  undecided.includes(TOO_FEW)
    ? share.notRaced.filter(({ isAccepted }) => !isAccepted).map(({ id }) => id)
    : []

/** Returns the result that the search would have had with these further accepted ids. */
export function withAccepted(result: RacesResult, ids: readonly string[]): RacesResult {
  const marked = <T extends { readonly id: string }>(one: T): T =>
    ids.includes(one.id) ? { ...one, isAccepted: true } : one
  const findings = result.findings.map(marked)
  const share = { ...result.share, notRaced: result.share.notRaced.map(marked) }
  const undecided = result.undecided.filter((doubt) => doubt !== TOO_FEW || isTooSmall(share))
  return { ...result, verdict: verdictOf(findings, undecided), undecided, share, findings }
}
