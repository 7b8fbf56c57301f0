import type { Check } from 'seedbed'
import type { Operation } from 'seedbed/history'
import { oneLoadAtATime } from '../../protocols/cache/invariants.js'
import { reportedLast } from 'seedbed/protocols/view'
import { checkOfAnswers } from '../../protocols/common/answers.js'
import type { Page, PageRequest } from './page-store.js'
import type { VisitorInput } from './visitor.js'
import { guarantee } from '../../protocols/common/kinds.js'
import { nodeOf } from '../../protocols/common/nodes.js'

/** Settings of the caches, ms. */
export const LIFETIME = 1_000
export const STALE_FOR = 500
export const FILL = 100

type View = Operation<VisitorInput & { f: 'view' }, Page>
type Visits = readonly Operation<VisitorInput>[]

/** Makes a check of each page that a user received. */
const shown = (
  name: string,
  judge: (page: Page, view: View, visits: Visits) => string | undefined,
): Check => ({
  name,
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      for (const visit of history as Visits) {
        if (visit.input.f !== 'view' || visit.outcome !== 'ok') continue
        const view = visit as View
        const wrong = judge(view.output!, view, history)
        if (wrong === undefined) continue
        return {
          verdict: 'fail',
          message: `${view.process} asked for ${view.input.path}: ${wrong}`,
          details: { operations: [view] },
        }
      }
      return { verdict: 'pass' }
    },
  }),
})

/**
 * Checks that no user receives a page that was made for another one. After an operation without an answer, c1 continues as c1.1.
 */
export const noPageOfAnother = guarantee(
  shown('no-page-of-another', ({ user }, { process }) =>
    user === null || user === String(process).split('.')[0] ? undefined : `the page was made for ${user}`,
  ),
)

/** Checks that each user receives the requested page. */
export const pageAsAsked = guarantee(
  shown('page-as-asked', ({ path }, { input }) =>
    path === input.path ? undefined : `the answer was ${path}`,
  ),
)

/** Checks that each user receives the requested language. */
export const varyHonoured = guarantee(
  shown('vary-honoured', ({ language }, { input }) =>
    language === input.language ? undefined : `the page was in "${language}", not in "${input.language}"`,
  ),
)

/**
 * Checks that no page is older than its lifetime. While a cache cannot get a new one, it may serve the old page for a while, with
 * its true age (RFC 9111, section 4.2.4).
 */
export const ageWithinLifetime = guarantee(
  shown('age-within-lifetime', ({ status, date, age }, { invoked }) => {
    const most = age >= LIFETIME ? LIFETIME + STALE_FOR : LIFETIME
    if (status !== 200 || invoked - date <= most) return undefined
    return `the page was ${Math.round(invoked - date)} ms old; ${most} ms are allowed`
  }),
)

/**
 * Checks that only users who waited while the site failed receive an error. A request may wait for an earlier fill in two caches,
 * one after the other.
 */
export const errorsNotKept = guarantee(
  shown('errors-not-kept', ({ status, date }, { invoked }) =>
    status === 500 && invoked - date > 2 * FILL
      ? `the answer was an error from ${Math.round(invoked - date)} ms before`
      : undefined,
  ),
)

/** Checks that users receive no older edition after a new one is published. */
export const nothingOldAfterPurge = guarantee(
  shown('nothing-old-after-purge', ({ status, edition }, { input, invoked }, visits) => {
    const newer = visits.find(
      (visit) =>
        visit.input.f === 'publish' &&
        visit.outcome === 'ok' &&
        visit.input.path === input.path &&
        visit.completed! < invoked &&
        (visit.output as number) > edition,
    )
    if (status !== 200 || newer === undefined) return undefined
    return `the answer was edition ${edition}, but ${newer.output} was published at ${Math.round(newer.completed!)} ms`
  }),
)

/** Checks that a cache requests a page once, however many users miss it at the same time. */
export const oneFillPerPage: Check = { ...oneLoadAtATime, name: 'one-fill-per-page', kind: 'conformance' }

/**
 * Checks that a user with a valid cookie is not asked to log in. A browser logs in again and hides this answer, so the check reads
 * messages. A cookie is valid until the site restarts.
 */
export const loginsHonoured: Check = guarantee(
  reportedLast(
    checkOfAnswers<PageRequest, Page | string>('logins-honoured', ({ nodes }) => {
      const site = nodeOf(nodes, 'site')
      /** The incarnation of the site that has issued each cookie. */
      const issued = new Map<string | null, number>()
      return ({ service, method, input, result }) => {
        if (!result.ok) return undefined
        if (method === 'logIn') issued.set(result.value as string, site.incarnation)
        if (method !== 'get' || (result.value as Page).status !== 401) return undefined
        return issued.get(input.session) === site.incarnation
          ? `${service} answered a request for ${input.path} with 401, although its cookie ${input.session} is valid`
          : undefined
      }
    }),
  ),
)
