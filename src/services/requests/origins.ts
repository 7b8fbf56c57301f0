import { isReading, isSuccess } from './operation.js'
import type { HttpAnswer, HttpRequest, Inside, Session } from './source.js'

/** The largest numbers of origins that are taken from variables, and of routes for which all are tried. */
const MOST = { named: 4, doubts: 3 }
/** Matches a refusal that names the header or its standard. */
const BLAMES_ORIGIN = /\b(origin|cors)\b/i
const ORIGIN = /https?:\/\/[\w.-]+(:\d+)?/g

interface Answered extends Pick<Inside['last'], 'statements'> {
  readonly answer: HttpAnswer
}

/** Sends the header `Origin` with writing requests, as browsers do, and finds a value that the service accepts. */
export class Origins {
  /** The position of the value among the candidates. */
  private chosen = 0
  private doubts = MOST.doubts
  private hasWritten = false

  constructor(private readonly session: Session) {}

  /** @param send - sends the request after passing it to `from`, which adds the header */
  async send<Exchange extends Answered>(
    request: HttpRequest,
    send: (from: (request: HttpRequest) => HttpRequest) => Promise<Exchange>,
  ): Promise<Exchange> {
    if (isReading(request) || 'origin' in request.headers) return send((one) => one)
    const candidates = this.candidatesFor(request)
    const sendFrom = (origin: string | undefined): Promise<Exchange> =>
      send((one) => (origin === undefined ? one : { ...one, headers: { origin, ...one.headers } }))
    let last = await sendFrom(candidates[this.chosen])
    const { status } = last.answer
    const mayBeCause = ({ answer, statements }: Exchange): boolean =>
      !isSuccess(answer) &&
      (BLAMES_ORIGIN.test(answer.text.slice(0, 500)) ||
        (!this.hasWritten &&
          statements.length === 0 &&
          answer.status === status &&
          [403, 500].includes(status)))
    if (mayBeCause(last) && this.doubts-- > 0)
      for (const [position, origin] of candidates.entries()) {
        if (position === this.chosen) continue
        const other = await sendFrom(origin)
        if (mayBeCause(other)) continue
        ;[this.chosen, last] = [position, other]
        break
      }
    this.hasWritten ||= isSuccess(last.answer)
    return last
  }

  /** Returns the origin of the service, those in its variables, that of a developer's machine, and none. */
  private candidatesFor({ url }: HttpRequest): (string | undefined)[] {
    const [own = ''] = url.match(ORIGIN) ?? []
    const all = new Set(this.session.inside.variables.flatMap((value) => value.match(ORIGIN) ?? []))
    const isLocal = (origin: string): boolean => /\/\/(localhost|127\.)/.test(origin)
    const named = [...all].sort((a, b) => Number(isLocal(b)) - Number(isLocal(a))).slice(0, MOST.named)
    return [own, ...named, own.replace(/\/\/[^:]*/, '//localhost'), undefined]
  }
}
