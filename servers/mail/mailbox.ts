import { defineServer, option, type Server } from 'seedbed/server'
import { smtpMessages } from './describe.js'
import { MailboxNode } from './mailbox-node.js'

/** Options of `mailbox`. @public */
export interface MailboxOptions {
  /** The port on which the server listens. Default: both 25 and 587. */
  readonly port?: number
  /**
   * Whether a recipient gets only one of several mails with the same Message-ID. Default: true, as in Cyrus. Set it to false if your provider replaces the Message-ID,
   * as Amazon SES does.
   */
  readonly duplicatesuppression?: boolean
  /** The time for which mails from a new sender to a recipient are rejected with the temporary error 451, ms. Default: 0. Postgrey uses 300000. */
  readonly greylisting?: number
  /** Whether the server offers a login. Set it to false for a program with an empty user name, as servers for development do. Default: true. */
  readonly auth?: boolean
}

/**
 * Returns a node that receives mails by SMTP and keeps them for checks. Programs send to its name in the scenario with nodemailer. Any address and password is accepted.
 * A mail is on the disk before it is confirmed.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { mailbox } from 'seedbed/mail'
 * import { programs } from 'seedbed/node'
 * const servers = programs({ mail: mailbox({ greylisting: 2000 }) })
 * servers.count // => 1
 * ```
 * @public
 */
export const mailbox: Server<MailboxOptions> = defineServer({
  name: 'mailbox',
  product: 'SMTP',
  word: 'mail',
  options: {
    port: option.port(undefined),
    duplicatesuppression: option.flag(true),
    greylisting: option.duration(0),
    auth: option.flag(true),
  },
  create: (env, { port, ...others }) =>
    new MailboxNode(env, { ports: port === undefined ? [25, 587] : [port], ...others }),
  messages: smtpMessages,
  received: (node: MailboxNode) => node.received,
  env: (host) => ({ SMTP_URL: `smtp://${host}`, SMTP_HOST: host, SMTP_PORT: '587' }),
  init: {
    images: ['maildev', 'mailhog', 'mailpit', 'mailcatcher', 'smtp4dev', 'inbucket'],
    packages: ['nodemailer', '@nestjs-modules/mailer'],
    schemes: ['smtp', 'smtps'],
    variables: [
      'SMTP',
      'MAIL',
      'EMAIL',
      'MAILER',
      'NODEMAILER',
      'GMAIL',
      'MAILTRAP',
      'MAILDEV',
      'MAILHOG',
      'MAILPIT',
    ],
    ports: [587, 1025],
    // nodemailer refuses to log in with an empty user or password.
    options: ({ variables }) =>
      variables.some(([name, value]) => /(MAIL|SMTP)_(USER|PASS)/.test(name) && value === '')
        ? { auth: false }
        : {},
  },
})
