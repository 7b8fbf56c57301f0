import type { Peer, PeerHandler } from 'seedbed/server'
import { notSimulated } from '../../src/hosting/server/internal.js'
import { recipientIn, senderIn } from './envelope.js'

/** The functions of a mailbox that a session uses. */
export interface Postmaster {
  readonly hostname: string
  readonly offersLogin: boolean
  /** Returns whether this client may send mails from this sender to this recipient now. */
  accepts(client: string, from: string, to: string): boolean
  /** Stores a mail. Returns false if the disk is full. */
  deliver(from: string, to: readonly string[], source: string): boolean
  after(ms: number, act: () => void): { close(): unknown }
  /** The wall clock, ms. */
  now(): number
  /** Returns a number from 0 up to 1, determined by the seed. */
  random(): number
}

/** The longest time between the delivery of a mail and its confirmation, ms. */
const LONGEST = 500

/** `message_size_limit` of Postfix, bytes. */
const SIZE = 10_240_000
/** The recipients of a mail, the errors of a session, and the time without data in ms: `smtpd_recipient_limit`, `smtpd_hard_error_limit` and `smtpd_timeout`. */
const RECIPIENTS = 1000
const ERRORS = 20
const IDLE = 300_000
const END = '\r\n.\r\n'

/** The prompts for a user name and a password of `AUTH LOGIN`. */
const PROMPTS = ['334 VXNlcm5hbWU6', '334 UGFzc3dvcmQ6']

/** The SMTP session of one connection. Its answers are those of Postfix. */
export class Session implements PeerHandler {
  private unread = ''
  private errors = 0
  private isOver = false
  /** The time at which the client has last sent data, ms. */
  private heardAt: number
  private idle: { close(): unknown }
  private from: string | undefined
  private to: string[] = []
  /** Whether the client is sending a mail. `unread` then begins with a line break, so that its end is found in an empty mail too. */
  private isReceiving = false
  /** The timer that confirms a mail. Later commands wait for it. */
  private confirmation: { close(): unknown } | undefined
  /** The questions of an authentication that are still to be asked. Undefined when the next line is a command. */
  private prompts: string[] | undefined

  constructor(
    private readonly mailbox: Postmaster,
    private readonly peer: Peer,
  ) {
    this.answer(`220 ${mailbox.hostname} ESMTP`)
    this.heardAt = mailbox.now()
    this.idle = mailbox.after(IDLE, () => this.endIfIdle())
  }

  received(data: string): void {
    this.heardAt = this.mailbox.now()
    this.unread += data
    this.proceed()
  }

  closed(): void {
    this.isOver = true
    this.confirmation?.close()
    this.idle.close()
  }

  private endIfIdle(): void {
    const left = Math.ceil(this.heardAt + IDLE - this.mailbox.now())
    if (left > 0) this.idle = this.mailbox.after(left, () => this.endIfIdle())
    else this.end(`421 4.4.2 ${this.mailbox.hostname} Error: timeout exceeded`)
  }

  private end(line: string): void {
    this.answer(line)
    this.peer.close()
  }

  private proceed(): void {
    while (this.confirmation === undefined && !this.isOver) {
      if (this.errors >= ERRORS) return this.end(`421 4.7.0 ${this.mailbox.hostname} Error: too many errors`)
      const end = this.isReceiving ? END : '\n'
      const at = this.unread.indexOf(end)
      if (at === -1) return
      const text = this.unread.slice(0, at)
      this.unread = this.unread.slice(at + end.length)
      if (this.isReceiving) this.finish(`${text}\r\n`.slice(2).replaceAll('\r\n.', '\r\n'))
      else if (this.prompts === undefined) this.command(text.trim())
      else this.authenticate()
    }
  }

  private answer(...lines: readonly string[]): void {
    if (/^[45]/.test(lines[0])) this.errors++
    this.peer.write(lines.map((line) => `${line}\r\n`).join(''))
  }

  private command(line: string): void {
    const [name] = line.split(' ', 1)
    const given = line.slice(name.length + 1)
    const act = this.commands[name.toUpperCase()]
    if (act === undefined)
      this.answer(`500 5.5.2 Error: ${line === '' ? 'bad syntax' : 'command not recognized'}`)
    else act(given)
  }

  private readonly commands: Readonly<Record<string, ((given: string) => void) | undefined>> = {
    EHLO: (given) => {
      if (given === '') return this.answer('501 Syntax: EHLO hostname')
      this.forget()
      this.answer(
        `250-${this.mailbox.hostname}`,
        '250-PIPELINING',
        `250-SIZE ${SIZE}`,
        ...(this.mailbox.offersLogin ? ['250-AUTH PLAIN LOGIN XOAUTH2'] : []),
        '250-ENHANCEDSTATUSCODES',
        '250-8BITMIME',
        '250 SMTPUTF8',
      )
    },
    HELO: (given) => {
      if (given === '') return this.answer('501 Syntax: HELO hostname')
      this.forget()
      this.answer(`250 ${this.mailbox.hostname}`)
    },
    AUTH: (given) => {
      const [method, first] = given.split(' ')
      if (!this.mailbox.offersLogin) return this.answer('503 5.5.1 Error: authentication not enabled')
      if (!/^(plain|login|xoauth2)$/i.test(method))
        return this.answer(`504 5.5.4 ${notSimulated(`AUTH ${method}`, `The login with ${method}`)}`)
      const prompts = /^login$/i.test(method) ? [...PROMPTS] : ['334 ']
      this.prompts = first === undefined ? prompts : prompts.slice(1)
      this.authenticate()
    },
    MAIL: (given) => {
      const { address: from, error } = senderIn(given, SIZE)
      if (this.from !== undefined) this.answer('503 5.5.1 Error: nested MAIL command')
      else if (error !== undefined) this.answer(error)
      else {
        this.from = from
        this.answer('250 2.1.0 Ok')
      }
    },
    RCPT: (given) => {
      const { address: to, error } = recipientIn(given)
      const client = this.peer.address.replace(/:\d+$/, '')
      if (this.from === undefined) this.answer('503 5.5.1 Error: need MAIL command')
      else if (error !== undefined) this.answer(error)
      else if (this.to.length >= RECIPIENTS) this.answer('452 4.5.3 Error: too many recipients')
      else if (!this.mailbox.accepts(client, this.from, to))
        this.answer(`451 4.7.1 <${to}>: Recipient address rejected: Greylisted`)
      else {
        this.to.push(to)
        this.answer('250 2.1.5 Ok')
      }
    },
    DATA: (given) => {
      if (this.from === undefined) return this.answer('503 5.5.1 Error: need RCPT command')
      if (this.to.length === 0) return this.answer('554 5.5.1 Error: no valid recipients')
      if (given !== '') return this.answer('501 5.5.4 Syntax: DATA')
      this.isReceiving = true
      this.unread = `\r\n${this.unread}`
      this.answer('354 End data with <CR><LF>.<CR><LF>')
    },
    RSET: (given) => {
      if (given !== '') return this.answer('501 5.5.4 Syntax: RSET')
      this.forget()
      this.answer('250 2.0.0 Ok')
    },
    NOOP: () => this.answer('250 2.0.0 Ok'),
    VRFY: (given) => this.answer(given === '' ? '501 5.5.4 Syntax: VRFY address' : '252 2.0.0 Ok'),
    STARTTLS: () => this.answer(`502 5.5.1 Error: ${notSimulated('STARTTLS', 'TLS')}`),
    BDAT: () => this.end(`521 5.5.1 Error: ${notSimulated('BDAT')}`),
    QUIT: () => this.end('221 2.0.0 Bye'),
  }

  private forget(): void {
    this.from = undefined
    this.to = []
  }

  /** Asks for the next part of a name and password, or accepts them. */
  private authenticate(): void {
    const prompt = this.prompts!.shift()
    if (prompt === undefined) this.prompts = undefined
    this.answer(prompt ?? '235 2.7.0 Authentication successful')
  }

  private finish(source: string): void {
    const { from, to } = this
    this.isReceiving = false
    this.forget()
    if (source.length > SIZE) this.answer('552 5.3.4 Error: message file too big')
    else if (this.mailbox.deliver(from!, [...new Set(to)], source))
      this.confirmation = this.mailbox.after(LONGEST * this.mailbox.random(), () => {
        this.confirmation = undefined
        this.errors = 0
        this.answer('250 2.0.0 Ok: queued')
        this.proceed()
      })
    else this.answer('452 4.3.1 Insufficient system storage')
  }
}
