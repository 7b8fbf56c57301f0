import type { Env, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'

/** A mail to the recipient of a parcel. @internal */
export interface Notice {
  readonly parcel: string
  /** The scan that it reports. */
  readonly scan: string
}

/** Sends mails. A repeated request for the same mail has no effect. @public */
export class Mailer extends Service {
  protected readonly sent = new Set<string>()
  private readonly journal = new Journal<Notice>(this.env.disk, 'mails', ({ scan }) => this.sent.add(scan))

  start(): void {
    this.journal.open()
  }

  send(notice: Notice): void {
    if (!this.isSent(notice)) this.journal.commit(notice)
  }

  protected isSent({ scan }: Notice): boolean {
    return this.sent.has(scan)
  }
}

/** Creates the service that sends mails. @public */
export const mailServer = readyFactory(
  'mailServer',
  (_options?: object, mailer: typeof Mailer = Mailer): ProcessFactory =>
    (env: Env) =>
      new mailer(env),
  { options: {} },
)
