import { InputError, isObject, formatValue } from '../../../engine/input/index.js'
import type { RequestHook } from '../../../runs/scenario/options.js'
import { type HttpRequest, OF_ISSUER } from '../../requests/index.js'
import { Secrets } from './secrets.js'
import { isEdit } from './edits.js'

/** Makes the last changes to each request, every time it is sent. Results and failure files have the requests without them. */
export class Sender {
  readonly secrets = new Secrets()
  hooks: readonly RequestHook[] = []
  /** Whether a hook has changed a request since `begin`. */
  isHooked = false

  begin(): void {
    this.secrets.forget()
    this.isHooked = false
  }

  /** @throws InputError when a hook fails, or a secret is missing */
  async prepared(given: HttpRequest): Promise<HttpRequest> {
    let request = this.secrets.revealed(given)
    for (const hook of request.route.endsWith(OF_ISSUER) || isEdit(request) ? [] : this.hooks)
      request = await this.changed(request, hook)
    return request
  }

  private async changed(request: HttpRequest, hook: RequestHook): Promise<HttpRequest> {
    const { route, method, url, headers, body, isBinary = false, user } = request
    const bytes = body === undefined ? undefined : Buffer.from(body, isBinary ? 'latin1' : 'utf8')
    const own = { route, method, url, headers: { ...headers }, body, bytes, user }
    const failure = (cause: string): InputError => new InputError('beforeRequest', `for ${route}, ${cause}`)
    let result: unknown
    try {
      result = await hook(own)
    } catch (error) {
      throw failure(`it has thrown: ${this.secrets.hidden(reasonOf(error))}`)
    }
    if (result !== undefined && !isObject(result))
      throw failure(
        `it has returned a ${typeof result}; expected nothing, or an object with headers, url or body`,
      )
    const next = { ...own, ...result, headers: { ...own.headers, ...(result?.headers as object) } }
    const texts = Object.entries<unknown>(next.headers).filter(([, value]) => value !== undefined)
    for (const [name, value] of [...texts, ['url', next.url], ['body', next.body ?? '']] as const)
      if (typeof value !== 'string')
        throw failure(`${formatValue(name)} has the type ${typeof value}; expected a string`)
    const changed = {
      ...request,
      url: next.url,
      headers: Object.fromEntries(texts.map(([name, value]) => [name.toLowerCase(), value as string])),
      ...(next.body !== undefined && { body: next.body }),
    }
    this.isHooked ||= JSON.stringify(changed) !== JSON.stringify(request)
    return changed
  }
}

/** `fetch` has the reason of its failure in `cause`. */
const reasonOf = (error: unknown): string =>
  error instanceof Error
    ? error.message + (error.cause instanceof Error ? ` (${error.cause.message})` : '')
    : String(error)
