/** Finds users of a second kind, such as the customers of one shop beside its staff. Their sign-up is an ordinary route that needs other things first. */
import { slotOf } from './builder.js'
import { isSuccess, type Scalar } from './operation.js'
import { asksForPassword, fieldNames } from './roles.js'
import type { Exchange, Progress, Sender } from './sender.js'
import { User } from './user.js'

/** The largest number of routes that are tried as its login. */
const MOST_LOGINS = 3

/** Adds a user for a request that has added a row, if its answer or a route that repeats its fields gives credentials. */
export async function adoptAccount(sender: Sender, route: Progress, exchange: Exchange): Promise<void> {
  const { operation } = route
  const { built, answer, changes, isUndone } = exchange
  if (isUndone || !changes.some(({ change }) => change === 'added')) return
  const user = new User(`account of ${operation.route}`)
  user.identify(built.data, answer)
  // Other answers have tokens too, such as that of an invitation.
  if (asksForPassword(operation)) user.receive(answer, true)
  const sent = built.fields.flatMap((field) =>
    field.value === undefined ? [] : [[slotOf(field), field.value] as const],
  )
  const bound = new Map<string, () => Scalar>(sent.map(([slot, value]) => [slot, () => value]))
  const shared = ({ operation: { path } }: Progress): number =>
    path.split('/').filter((part, i) => part === operation.path.split('/')[i]).length
  const repeats = (names: readonly string[]): boolean =>
    names.length >= 2 && names.every((name) => user.account.has(name))
  const logins = sender.routes
    .filter(({ operation: one }) => one !== operation && one.method === 'POST' && repeats(fieldNames(one)))
    .sort((a, b) => shared(b) - shared(a))
  for (const login of user.isLoggedIn ? [] : logins.slice(0, MOST_LOGINS)) {
    const own = { ...login, user, bound, isEnrolling: true }
    const isIn = await sender.session.attempt(async () => {
      const next = await sender.exchange(own)
      if (isSuccess(next.answer)) user.receive(next.answer, true)
      if (user.isLoggedIn) sender.accept(own, next)
      return user.isLoggedIn || undefined
    })
    if (isIn) break
  }
  if (user.isLoggedIn) sender.users.push(user)
}
