/** Finds users of a second kind, such as the customers of one shop beside its staff. Their sign-up is an ordinary route that needs other things first. */
import { slotOf } from './builder.js'
import { asksForPassword, fieldNames } from './roles.js'
import { logsIn } from './second-step.js'
import type { Exchange, Progress, Sender } from './sender.js'
import { User } from './user.js'

/** The largest number of routes that are tried as its login. */
const MAX_LOGINS = 3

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
  const shared = ({ operation: { path } }: Progress): number =>
    path.split('/').filter((part, i) => part === operation.path.split('/')[i]).length
  const repeats = (names: readonly string[]): boolean =>
    names.length >= 2 && names.every((name) => user.account.has(name))
  const logins = sender.routes
    .filter(({ operation: one }) => one !== operation && one.method === 'POST' && repeats(fieldNames(one)))
    .sort((a, b) => shared(b) - shared(a))
  for (const login of logins.slice(0, MAX_LOGINS))
    if (!user.isLoggedIn) await logsIn(sender, user, login, sent)
  if (user.isLoggedIn) sender.users.push(user)
}
