import { notSimulated } from '../../src/hosting/server/internal.js'

/** The errors of AMQP 0-9-1 and their codes. */
const CODES = {
  CONNECTION_FORCED: 320,
  ACCESS_REFUSED: 403,
  NOT_FOUND: 404,
  RESOURCE_LOCKED: 405,
  PRECONDITION_FAILED: 406,
  FRAME_ERROR: 501,
  SYNTAX_ERROR: 502,
  COMMAND_INVALID: 503,
  CHANNEL_ERROR: 504,
  UNEXPECTED_FRAME: 505,
  NOT_ALLOWED: 530,
  NOT_IMPLEMENTED: 540,
  INTERNAL_ERROR: 541,
} as const

type ErrorName = keyof typeof CODES

/** An error of a client, which ends its channel, or its connection if the code says so. */
export class AmqpError extends Error {
  readonly code: number

  constructor(error: ErrorName, text: string) {
    super(`${error} - ${text}`)
    this.code = CODES[error]
  }

  /** Whether the error ends only the channel. */
  get isOfChannel(): boolean {
    return this.code >= 403 && this.code <= 406
  }
}

/** Returns the error for a feature of RabbitMQ that this server lacks. It ends only the channel, so that clients show its text. */
export const refusal = (feature: string): AmqpError =>
  new AmqpError('PRECONDITION_FAILED', notSimulated(feature))
