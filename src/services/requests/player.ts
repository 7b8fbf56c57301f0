import { Enrolment } from './enrol.js'
import { Feedback } from './feedback/feedback.js'
import { EFFORT } from './feedback/progress.js'
import { loginsOf } from './logins.js'
import { kindsIn } from './memory.js'
import { isDenied, type Operation } from './operation.js'
import type { Role } from './roles.js'
import { type Progress, Sender } from './sender.js'
import type { RequestOptions, Session } from './source.js'
import { CART, ENDS_LOGIN, LOGOUT } from './words/routes.js'

/** Decides the order in which the routes are sent. `Feedback` leads each one to a success. */
export class Player {
  readonly sender: Sender
  readonly enrolment: Enrolment
  private readonly feedback: Feedback

  constructor(session: Session, operations: readonly Operation[], options: RequestOptions) {
    this.sender = new Sender(session, operations, options)
    this.enrolment = new Enrolment(this.sender, (route, effort) => this.feedback.reach(route, effort))
    this.feedback = new Feedback(this.sender, this.enrolment)
  }

  /** Sends all routes that have not succeeded yet. */
  async play(): Promise<void> {
    const { sender, enrolment, feedback } = this
    const { routes, session, memory } = sender
    if (routes.every(({ isDone }) => isDone)) return
    for (const [table, rows] of Object.entries(await session.tables()))
      memory.learn(rows.slice(0, 3), kindsIn(table), 'seeded')
    await enrolment.enrol()
    await this.write()
    // A sign-up may succeed at once, or only when feedback has found its fields.
    if (await enrolment.discover()) await this.write()
    await this.reachOthers()
    if (await enrolment.discover()) await this.write().then(() => this.reachOthers())
    for (const route of this.open('login', 'confirm', 'refresh', 'reset'))
      await feedback.reach(route, EFFORT.hints)
    // A service may keep logins in its memory, which is not restored.
    const rank = ({ operation: { path } }: Progress): number =>
      LOGOUT.isIn(path) || ENDS_LOGIN.test(path) ? 1 : -path.split('/').length
    for (const route of this.open('spoil').sort((a, b) => rank(a) - rank(b))) await feedback.reach(route)
    if (routes.some(({ latest }) => latest && isDenied(latest.answer) && !latest.built.request.user))
      loginsOf(session).wasMissed = true
  }

  private async reachOthers(): Promise<void> {
    for (const route of this.open('read')) await this.feedback.reach(route, EFFORT.hints)
    await this.feedback.reachAll(this.open('create', 'update', 'finish', 'read'))
  }

  private open(...roles: Role[]): Progress[] {
    return roles.flatMap((role) => this.sender.routes.filter((one) => one.role === role && !one.isDone))
  }

  /** Sends each writing route when the things that it refers to are known. Orders and payments come last. */
  private async write(): Promise<void> {
    const { routes, builder, actor } = this.sender
    for (const route of routes.filter(({ isDone }) => !isDone))
      Object.assign(route, { user: actor, latest: undefined })
    this.feedback.forget()
    const waiting = (...roles: Role[]): Progress[] => this.open(...roles).filter(({ latest }) => !latest)
    const isComplete = (route: Progress): boolean => !builder.build(route).isIncomplete
    const isPossible = (route: Progress): boolean => builder.build(route).missing.length === 0
    const isList = ({ operation }: Progress): boolean => !operation.path.includes('{')
    const sendAll = async (some: Progress[], isReady = isPossible): Promise<boolean> => {
      for (const route of some) if (isReady(route)) await this.feedback.reach(route, EFFORT.hints)
      return some.some(({ latest }) => latest)
    }
    while (waiting('create', 'sign-up', 'update', 'finish').length > 0) {
      if (await sendAll(waiting('create', 'sign-up'), isComplete)) continue
      if (await sendAll(waiting('update'), isComplete)) continue
      if (
        !waiting('create', 'update', 'finish').every(isComplete) &&
        (await sendAll(waiting('read').filter(isList)))
      )
        continue
      if (await sendAll(waiting('create', 'sign-up', 'update'))) continue
      // A checkout empties the cart.
      await sendAll(waiting('spoil').filter(({ operation }) => CART.isIn(operation.path)))
      if (await sendAll(waiting('finish'))) continue
      // The statements of a request with invented ids show which rows it needs.
      if (await sendAll(waiting('create'), isList)) continue
      await sendAll(waiting('create', 'sign-up', 'update', 'finish'), () => true)
    }
  }
}
