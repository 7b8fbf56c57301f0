import type { ClientEnv, ClientProcess } from 'seedbed'
import { ask } from '../service/remote.js'
import type { SecuredAnswer, SecuredRequest } from './certificates.js'
import type { WebAnswer, WebRequest } from './config.js'
import { checkOperation, unsupportedOperation } from '../common/operations.js'

/** How long a client waits for an answer, ms. */
const TIMEOUT = 1_000

/** Calls the application through any proxy, and through another one if that has no open port. @internal */
export class MeshClient implements ClientProcess {
  constructor(private readonly env: ClientEnv) {}

  async invoke(input?: unknown): Promise<void> {
    if ('f' in Object(input)) checkOperation('MeshClient', input, ['get', 'read'])
    const { env } = this
    const proxies = env.nodes('server').filter((name) => name.startsWith('proxy'))
    const request: WebRequest = { type: 'get', port: 'web' }
    for (const proxy of env.random('proxy').shuffle(proxies)) {
      const answer = await ask<WebAnswer>(env, proxy, request, TIMEOUT)
      if (answer === undefined) return env.info('no answer')
      if (answer.status === 'refused') continue
      return answer.status === 200 ? env.ok(answer.version) : env.fail(answer.reason)
    }
    env.fail('connection refused')
  }
}

/** The time between two requests of a visitor after a refusal, ms. */
const PAUSE = 10_000

/** Calls the service `shop`. It shows a certificate only if its operation has one. @internal */
export class SecuredVisitor implements ClientProcess {
  constructor(private readonly env: ClientEnv) {}

  async invoke(request: SecuredRequest | null): Promise<void> {
    if ('f' in Object(request)) throw unsupportedOperation('SecuredVisitor', request, 'null, { certificate }')
    const answer = await this.env
      .call<SecuredAnswer>('shop', request ?? {}, { timeout: TIMEOUT })
      .catch(() => undefined)
    if (answer === undefined) return this.env.info('no answer')
    if (!('refused' in answer)) return this.env.ok()
    await this.env.sleep(PAUSE)
    this.env.fail(answer.refused)
  }
}
