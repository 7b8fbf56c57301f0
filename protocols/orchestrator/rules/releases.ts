import type { Check } from 'seedbed'
import { checkOfReplies } from '../../common/replies.js'
import { checkOfChanges } from '../invariants.js'
import type { PodAnswer, PodRequest } from '../kubelet.js'

/** How long a pipeline watches each step of a release, ms. */
const WATCH = 40_000

/** How long an answer may need to reach a decision of the pipeline: a report and a look, ms. */
const DELAY = 11_000

/** An answer of a pod. */
interface Answer {
  readonly at: number
  readonly isError: boolean
}

/** Returns whether a pipeline has seen enough errors of a revision, even if it has counted all its later answers as successful. */
function isProven(answers: readonly Answer[], others: readonly Answer[], seen: number): boolean {
  const errors = answers.filter(({ at, isError }) => isError && at < seen).length
  if (errors === 0 || others.some(({ isError }) => isError)) return false
  const one = answers.length
  const other = others.filter(({ at }) => at < seen).length
  const share = errors / (one + other)
  // The pipeline uses z = 1.96; 2.1 leaves a margin.
  return errors / one > 2.1 * Math.sqrt(share * (1 - share) * (1 / one + 1 / other))
}

/**
 * Makes a check of a pipeline: a release begins with its canaries, and gets the other pods after they have been watched. It is withdrawn, for good,
 * when its errors are clear, and never without an error.
 *
 * @param app - the deployment that the pipeline changes
 * @param canaries - the number of pods that try a revision first
 * @internal
 */
export const releasesAreJudged = (app: string, canaries: number): Check => ({
  name: 'releases-are-judged',
  kind: 'conformance',
  monitor(run) {
    const revisions = new Map<string, string>()
    const answers = new Map<string, Answer[]>()
    const withdrawn = new Set<string>()
    let step: { readonly revision: string; readonly old: string; readonly at: number } | undefined
    const changes = checkOfChanges('changes', () => ({ object }, before) => {
      if (object.kind === 'Pod') revisions.set(object.uid, object.revision)
      const known = before.get('Deployment', app)
      if (object.kind !== 'Deployment' || object.name !== app || known === undefined) return undefined
      const { revision, replicas, updated = replicas } = object
      const last = step
      const at = run.now()
      if (withdrawn.has(revision)) return `${revision} returned after it had been withdrawn`
      if (revision === last?.old) {
        step = undefined
        withdrawn.add(last.revision)
        const hasFailed = answers.get(last.revision)?.some(({ isError }) => isError)
        return !hasFailed
          ? `${last.revision} was withdrawn, although none of its answers was an error`
          : undefined
      }
      if (revision !== known.revision) {
        step = { revision, old: known.revision, at }
        return updated !== Math.min(canaries, replicas) ? `${revision} began with ${updated} pods` : undefined
      }
      if (last === undefined || updated === known.updated) return undefined
      step = { ...last, at }
      return at - last.at < WATCH
        ? `${revision} got all pods after only ${Math.round(at - last.at)} ms`
        : undefined
    })
    const replies = checkOfReplies<PodRequest, PodAnswer>('replies', () => ({ request, answer }) => {
      const revision = revisions.get(request.uid)
      if (revision === undefined || 'refused' in answer) return undefined
      if (!answers.has(revision)) answers.set(revision, [])
      answers.get(revision)!.push({ at: run.now(), isError: 'failed' in answer })
      if (revision !== step?.revision || run.now() > step.at + WATCH) return undefined
      return isProven(answers.get(revision)!, answers.get(step.old) ?? [], run.now() - DELAY)
        ? `${revision} was not withdrawn, although its errors were clear ${DELAY} ms ago`
        : undefined
    })
    return { ...changes.monitor(run), ...replies.monitor(run) }
  },
})
