/** Decides which certificates a node trusts. Node's own defaults trust all public authorities. */
import tls from 'node:tls'
import { InputError } from '../../engine/input/input-error.js'
import { getErrorMessage } from '../../engine/kernel/error-message.js'

type TlsOptions = tls.TlsOptions & tls.ConnectionOptions

/** The options of Node's functions for a node. */
export interface Trust {
  readonly listening: tls.TlsOptions
  readonly connecting: (to: string) => tls.ConnectionOptions
}

/** Returns why a certificate is not that of a node; undefined if it has the name as its common name or as a DNS name. */
export function whyNotOf(
  name: string,
  { subject, subjectaltname = '' }: Partial<tls.PeerCertificate>,
): Error | undefined {
  if (subject?.CN === name || subjectaltname.split(', ').includes(`DNS:${name}`)) return undefined
  return new Error(`its certificate is not for the name ${name}`)
}

/** @throws InputError for options that would trust others than the authority */
export function trustOf(options: TlsOptions): Trust {
  // An empty list replaces the public authorities. Node then adds the authorities in `pfx` to it.
  const ca = [options.ca || []].flat()
  if (ca.length === 0 && !options.pfx)
    throw new InputError(
      'startNode.tls.ca',
      "is missing; expected the authority of your nodes, also for a client. Add ca: readFileSync('ca.pem'), or ca: tls.rootCertificates to trust the public authorities",
    )
  if (!ca.every((one) => Buffer.from(one ?? '').includes('-----BEGIN')))
    throw new InputError(
      'startNode.tls.ca',
      'is no certificate; expected the content of a PEM file, not its path',
    )
  refuseOtherTrust(options)
  // Without a value, Node would follow NODE_TLS_REJECT_UNAUTHORIZED.
  const shared = { ...options, ca, rejectUnauthorized: true }
  const secureContext = contextOf(shared)
  return {
    listening: { ...shared, requestCert: true },
    connecting: (to) => ({
      ...shared,
      secureContext,
      checkServerIdentity: (_, certificate) => whyNotOf(to, certificate),
    }),
  }
}

function refuseOtherTrust(options: TlsOptions): void {
  const found = {
    rejectUnauthorized: options.rejectUnauthorized === false,
    secureContext: Boolean(options.secureContext),
    SNICallback: Boolean(options.SNICallback),
    requestCert: options.requestCert === false,
  }
  for (const [field, isGiven] of Object.entries(found))
    if (isGiven)
      throw new InputError(
        `startNode.tls.${field}`,
        'could accept a peer without a certificate that ca has signed for its name; leave it out',
      )
}

function contextOf(options: TlsOptions): tls.SecureContext {
  try {
    return tls.createSecureContext(options)
  } catch (error) {
    throw new InputError(
      'startNode.tls',
      `Node cannot use these keys and certificates: ${getErrorMessage(error)}`,
    )
  }
}
