import type { Attempt } from './builder.js'
import { type Operation, type Scalar, textIn } from './operation.js'
import { asksForPassword, type Role } from './roles.js'
import type { Words } from './rules.js'
import { User } from './user.js'
import { ADMIN, CSRF_ROUTE, LOGIN, RESEND, SIGN_UP } from './words/routes.js'

/** The routes and the operations that `enrol` uses. */
export interface Desk<Route extends Attempt> {
  readonly routes: readonly Route[]
  /** The users so far. New ones are added. */
  readonly users: User[]
  /** The values of the options, if they name an account. */
  readonly account: Readonly<Record<string, Scalar>> | undefined
  /** Sends a route for a user, and keeps its effects. Returns whether it has succeeded. */
  send(route: Route, user: User, isLiteral: boolean): Promise<boolean>
  hasExamplePassword(route: Route): boolean
  hasMail(address: string): Promise<boolean>
}

/** Orders the routes of one role: those with a password first, those for administrators last. */
const rank = (operation: Operation): number =>
  Number(!asksForPassword(operation)) * 4 +
  Number(ADMIN.isIn(operation.path)) * 2 +
  Number(![SIGN_UP, LOGIN].some((words) => words.isIn(operation.path)))

/** Signs up two users, confirms their addresses and logs them in. Then it logs in with the account of the options or of the examples. */
export async function enrol<Route extends Attempt>(desk: Desk<Route>): Promise<void> {
  const { routes, users, account } = desk
  const having = (role: Role, words?: Words): Route[] =>
    routes
      .filter((one) => one.role === role && (words?.isIn(one.operation.path) ?? true))
      .sort((a, b) => rank(a.operation) - rank(b.operation))
      .slice(0, 2)
  const [signUps, logins] = [having('sign-up'), having('login')]
  const as = async (user: User, choices: readonly Route[], isLiteral = false): Promise<boolean> => {
    for (const route of choices) if (await desk.send(route, user, isLiteral)) return true
    return false
  }
  const newUser = async (label: string): Promise<User> => {
    const user = new User(label)
    await as(user, having('read', CSRF_ROUTE))
    return user
  }
  const join = async (sponsor?: User): Promise<boolean> => {
    const user = await newUser(`user ${users.length + 1}`)
    if (sponsor?.token !== undefined) user.tokens.push(sponsor.token)
    if (!(await as(user, signUps))) return false
    if (sponsor !== undefined) user.tokens.shift()
    const isIn = await as(user, logins.slice(0, 1))
    // A service refuses to send the mail again once the address is confirmed.
    await as(
      user,
      having('update', RESEND).filter(() => users.length === 0),
    )
    const isDue = !isIn || (await desk.hasMail(textIn(user.valueFor('email'))))
    const isConfirmed = isDue && (await as(user, having('confirm')))
    // A token may say that the address is not confirmed.
    if (!isIn || isConfirmed) await as(user, isConfirmed ? logins : logins.slice(1))
    users.push(user)
    return true
  }
  while (users.length < 2) if (!(await join())) break
  const tried = account === undefined ? logins.filter((route) => desk.hasExamplePassword(route)) : logins
  if (tried.length > 0) {
    const seeded = await newUser(account === undefined ? 'example user' : 'given user')
    seeded.identify(account, { status: 0, headers: {}, text: '' })
    // Without a public sign-up, an administrator may create users.
    if ((await as(seeded, tried, account === undefined)) && users.push(seeded) < 2) await join(seeded)
  }
  users.sort((a, b) => Number(b.isLoggedIn) - Number(a.isLoggedIn))
}
