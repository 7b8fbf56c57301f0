/** Signs users in at the OpenID Connect issuer of the scenario. */
import { queryOf } from './encoding.js'
import { fieldsOf, jsonIn, textIn } from './operation.js'
import type { Session } from './source.js'
import { User } from './user.js'

/** Ends the routes of these requests. */
export const OF_ISSUER = ' of the issuer'

const nameOf = (label: string): string => label.replace(' ', '')

/** Gives a user an access token. Returns false if the scenario has no issuer. */
export async function signIn(session: Session, user: User): Promise<boolean> {
  if (session.issuer === undefined) return false
  const answer = await session.send({
    route: `POST /token${OF_ISSUER}`,
    method: 'POST',
    url: `${session.issuer}/token`,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: queryOf({ grant_type: 'password', username: nameOf(user.label) }),
  })
  user.receive(answer, true)
  const { sub, email } = fieldsOf(
    jsonIn(Buffer.from(user.token?.split('.')[1] ?? '', 'base64url').toString()),
  )
  user.identify({ id: sub, email }, answer)
  return user.token !== undefined
}

/** Signs in two users, unless the service has done so itself. */
export async function signInTwo(session: Session, users: User[]): Promise<void> {
  for (const i of session.issuer === undefined ? [] : [0, 1]) {
    users[i] ??= new User(`user ${i + 1}`)
    if (!users[i].isLoggedIn) await signIn(session, users[i])
  }
}

/** Follows a redirection to the issuer, and returns the address to which that sends the user back; undefined for other redirections. */
export async function returnFromIssuer(
  session: Session,
  location: URL | undefined,
  label: string,
): Promise<URL | undefined> {
  const { issuer } = session
  if (issuer === undefined || !location?.searchParams.has('client_id')) return undefined
  const { headers } = await session.send({
    route: `GET /authorize${OF_ISSUER}`,
    method: 'GET',
    url: `${issuer}/authorize${location.search}&login_hint=${nameOf(label)}`,
    headers: {},
  })
  return URL.canParse(textIn(headers.location)) ? new URL(textIn(headers.location)) : undefined
}
