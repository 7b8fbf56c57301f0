import { type Mutant, type ProcessFactory, services } from 'seedbed'
import { mutantsOf } from '../../common/mutants-of.js'
import {
  CertificateAuthority,
  certificateAuthority,
  type IssuerCertificate,
  type SecuredAnswer,
  SecuredService,
  securedService,
  type SigningRequest,
} from '../certificates.js'

const mutant = mutantsOf(
  'mesh',
  'mesh-expired-certificates',
  (changed: Readonly<Record<string, ProcessFactory>>) => services.with(changed),
)

/** Mistakes with certificates. */
export const certificateMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'renewed-issuer-not-loaded',
      summary:
        'the authority goes on to sign with the issuer certificate that it has read at its start: all certificates end with it, although it was renewed in time',
      source: 'linkerd/linkerd2#15109',
      caughtBy: 'certificates-are-signed-rightly',
      difficulty: 'd0',
    },
    {
      authority: certificateAuthority.with(
        class extends CertificateAuthority {
          private loaded: IssuerCertificate | undefined

          protected override issuer(): IssuerCertificate {
            return (this.loaded ??= super.issuer())
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'renewal-needs-a-certificate',
      summary:
        'a service proves its identity to the authority by its present certificate: when that has expired, it never gets another one',
      source: 'istio/istio#14516',
      caughtBy: 'outages-stay-unnoticed',
      difficulty: 'd1',
    },
    {
      payments: securedService.with(
        class extends SecuredService {
          protected override signingRequest(): SigningRequest {
            return { proof: this.certificate ?? 'token' }
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'expired-caller-accepted',
      summary: 'a service does not check the certificate of its caller',
      source: 'RFC 5280, section 6: path validation',
      caughtBy: 'expired-certificates-are-refused',
      difficulty: 'd1',
    },
    {
      payments: securedService.with(
        class extends SecuredService {
          override serve(): Promise<SecuredAnswer> {
            return super.serve({})
          }
        },
      ),
    },
  ),
]
