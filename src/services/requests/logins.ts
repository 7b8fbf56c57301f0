/** Lets sources share their users, because often only a written request or a recording can log in. */
import type { HttpAnswer, HttpRequest, Inside, Session, Source } from './source.js'
import type { User } from './user.js'

/** A request of the saved flow that has succeeded. */
export interface Done extends Pick<Inside['last'], 'changes'> {
  readonly request: HttpRequest
  readonly data: unknown
  /** Its words that must differ in another request. */
  readonly unique: readonly string[]
  readonly answer: HttpAnswer
  readonly user: User
}

/** The logged-in users of all sources, and what the saved flow has done before them. */
class Logins {
  readonly done: Done[] = []
  /** The routes that need no search, and the versions of the sources that the flow contains. */
  readonly settled = new Set<string>()
  /** Whether a source without users has had a request denied. */
  wasMissed = false
  private readonly users: User[] = []

  offer(users: readonly User[]): void {
    this.users.push(...users.filter((one) => one.isLoggedIn && !this.users.includes(one)))
  }

  /** Returns up to two users with different labels, for a source that has none. */
  borrow(): User[] {
    return [...new Map(this.users.map((one) => [one.label, one])).values()].slice(0, 2)
  }
}

const bySession = new WeakMap<Session, Logins>()

export function loginsOf(session: Session): Logins {
  if (!bySession.has(session)) bySession.set(session, new Logins())
  return bySession.get(session)!
}

/** Plays the sources in their order. One that has lacked a user is played again if a later one has logged in. */
export async function playAll(sources: readonly Source[], session: Session): Promise<void> {
  const logins = loginsOf(session)
  const lacking: Source[] = []
  for (const source of sources) {
    const { routes, version, isRecording } = source
    if (!isRecording && [...routes, version ?? routes[0]].every((one) => logins.settled.has(one))) continue
    logins.wasMissed = false
    await source.play(session)
    if (logins.wasMissed && logins.borrow().length === 0) lacking.push(source)
  }
  if (logins.borrow().length > 0) for (const source of lacking) await source.play(session)
}
