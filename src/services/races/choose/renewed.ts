/** Repeats a request together with those that create what it needs: a new order for each use of a voucher, or a new user for each place in a course. */
import type { HttpRequest } from '../../requests/index.js'
import { filled, Generated, linksOf } from '../links.js'
import { isSuccess } from '../trials/http.js'
import { isWriter, type Visit, type Walk } from '../walk.js'
import { numbered, partsOf, storedTexts } from './altered.js'

/** Creates what a request needs for the `n`th time, and returns the request for it; undefined if that is refused. */
export type Renewal = (branch: Walk, n: number) => Promise<HttpRequest | undefined>

/** Returns the ways to send a request for new things: for a new row that it names, and then as a new user. */
export function renewalsOf(walk: Walk, visit: Visit): Renewal[] {
  const earlier = walk.visits.slice(0, visit.n).filter(({ isUndone }) => isUndone !== true)
  const generated = new Generated(earlier)
  const own = generated.linked(visit.request)
  const named = linksOf({ ...own, headers: {} })
    .map((n) => walk.visits[n])
    .filter(isWriter)
  const newest = named.toSorted((a, b) => b.n - a.n).slice(0, 1)
  const logins = linksOf({ ...own, url: '', body: '' }).map((n) => walk.visits[n])
  // The sign-up has stored a text that the login sends.
  const given = new Set(logins.flatMap(({ request }) => [...partsOf(request).values()]))
  const signUps = earlier
    .filter((one) => isWriter(one) && storedTexts(one).some((text) => given.has(text)))
    .slice(0, 1)

  const renewal =
    (makers: readonly Visit[], texts: readonly string[]): Renewal =>
    async (branch, n) => {
      const known = [...generated.answers]
      for (const maker of n === 0 ? [] : [...new Set(makers)].sort((a, b) => a.n - b.n)) {
        known[maker.n] = await branch.repeat(
          maker,
          numbered(filled(generated.requests[maker.n], known), texts, n),
        )
        if (!isSuccess(known[maker.n])) return undefined
      }
      return filled(own, known)
    }
  const ofAccount = signUps.flatMap(storedTexts)
  const asNewUser = signUps.length === 0 ? [] : [[], ...newest.map((maker) => [maker])]
  return [
    ...newest.flatMap((maker) => [renewal([maker], []), renewal([maker], storedTexts(maker))]),
    ...asNewUser.map((more) => renewal([...signUps, ...logins, ...more], ofAccount)),
  ]
}
