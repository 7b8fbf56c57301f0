import { type Env, type NodeId, type Process, type ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

const HOUR = 3_600_000

/** The times of certificates, ms. A workload's certificate is renewed after half of its life, as in Istio. @internal */
export const certificateTimes = {
  life: 24 * HOUR,
  /** The life of the certificate with which the authority signs. It is replaced after half of its life, too. */
  issuerLife: 48 * HOUR,
  /** The time between two attempts to renew a certificate. */
  retry: 300_000,
} as const

/** The certificate with which an authority signs others. @internal */
export interface IssuerCertificate {
  /** The last moment at which it is valid, ms of the wall clock. */
  readonly until: number
}

/** The certificate of a service. It is valid as long as that of its issuer is. @internal */
export interface Certificate extends IssuerCertificate {
  readonly name: NodeId
  readonly issuer: IssuerCertificate
}

/** A request for a certificate. A service proves its identity by a token of the platform. @internal */
export interface SigningRequest {
  readonly proof: 'token' | Certificate
}

/** Returns whether a certificate and that of its issuer are valid at a time. @internal */
export const isValid = ({ until, issuer }: Certificate, now: number): boolean =>
  now < until && now < issuer.until

const ISSUER = 'issuer'

/**
 * Signs certificates. Another program replaces the certificate of the issuer on disk in time, as cert-manager does; here, a timer stands
 * for it.
 * @public
 */
export class CertificateAuthority implements Process<SigningRequest> {
  constructor(protected readonly env: Env) {}

  start(): void {
    this.replaceIssuer()
  }

  timeout(): void {
    this.replaceIssuer()
  }

  serve({ proof }: SigningRequest, name: NodeId): Certificate | null {
    if (proof !== 'token' && !isValid(proof, this.env.now())) return null
    return { name, until: this.env.now() + certificateTimes.life, issuer: this.issuer() }
  }

  /** Returns the certificate with which to sign. */
  protected issuer(): IssuerCertificate {
    return this.env.disk.recover<IssuerCertificate>(ISSUER)[0]
  }

  private replaceIssuer(): void {
    const { disk } = this.env
    const half = certificateTimes.issuerLife / 2
    const [issuer] = disk.recover<IssuerCertificate>(ISSUER)
    const left = (issuer?.until ?? 0) - half - this.env.now()
    if (left <= 0) {
      disk.replace(ISSUER, [{ until: this.env.now() + certificateTimes.issuerLife }])
      disk.flush()
    }
    this.env.setTimer('issuer', left > 0 ? left : half)
  }
}

/** Makes a certificate authority. @public */
export const certificateAuthority = readyFactory(
  'certificateAuthority',
  (_options: object = {}, authority: typeof CertificateAuthority = CertificateAuthority): ProcessFactory =>
    (env: Env) =>
      new authority(env),
  { options: {} },
)

/** A request to a service. Other services show their certificates, visitors need none. @internal */
export interface SecuredRequest {
  readonly certificate?: Certificate
}

/** The answer of a service. @internal */
export type SecuredAnswer = { readonly certificate?: Certificate } | { readonly refused: string }

/** Options of `securedService`. @public */
export interface SecuredServiceOptions {
  /** The service that it calls for each request. Default: none. */
  readonly calls?: NodeId
}

/** A service in a mesh: it and the services that it calls accept only each other's valid certificates. @public */
export class SecuredService implements Process<SecuredRequest> {
  protected certificate: Certificate | undefined

  constructor(
    protected readonly env: Env,
    private readonly options: SecuredServiceOptions,
  ) {}

  /** Renews the certificate for ever. */
  async start(): Promise<void> {
    for (;;) {
      const renewed = await ask<Certificate | null>(this.env, 'authority', this.signingRequest(), 1_000)
      this.certificate = renewed ?? this.certificate
      await this.env.sleep(renewed ? certificateTimes.life / 2 : certificateTimes.retry)
    }
  }

  protected signingRequest(): SigningRequest {
    return { proof: 'token' }
  }

  async serve({ certificate: caller }: SecuredRequest): Promise<SecuredAnswer> {
    const { certificate } = this
    if (caller !== undefined && !isValid(caller, this.env.now()))
      return { refused: `the certificate of ${caller.name} has expired` }
    const { calls } = this.options
    if (calls === undefined) return { certificate }
    if (certificate === undefined) return { refused: `${this.env.id} has no certificate yet` }
    const answer = await ask<SecuredAnswer>(this.env, calls, { certificate }, 500)
    if (answer === undefined) throw new Error(`${calls} does not answer`)
    if ('refused' in answer) return answer
    if (answer.certificate === undefined) return { refused: `${calls} has no certificate yet` }
    if (!isValid(answer.certificate, this.env.now()))
      return { refused: `the certificate of ${calls} has expired` }
    return {}
  }
}

/**
 * Makes a service with a certificate of the node `authority`.
 *
 * @example
 * ```ts
 * import { securedService } from 'seedbed/protocols/mesh'
 * const shop = securedService({ calls: 'payments' })
 * ```
 * @public
 */
export const securedService = readyFactory(
  'securedService',
  (options: SecuredServiceOptions = {}, service: typeof SecuredService = SecuredService): ProcessFactory =>
    (env: Env) =>
      new service(env, options),
  { options: { calls: rule.string } },
)
