/** Decides which certificates a node trusts. Node's own defaults trust all public authorities. */
import tls from 'node:tls'
import { InputError } from '../../engine/input/input-error.js'
import { getErrorMessage } from '../../engine/kernel/error-message.js'
import type { RealNodeOptions } from './options.js'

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

/** @param trusts - whether the node examines any certificate @throws InputError for options that would trust others than the authority */
export function trustOf({ tls: given, insecure, verifyNames }: RealNodeOptions, trusts: boolean): Trust {
  const options = given as TlsOptions
  // An empty list replaces the public authorities. Node then adds the authorities in `pfx` to it.
  const ca = [options.ca || []].flat()
  if (trusts && ca.length === 0 && !options.pfx)
    throw new InputError(
      'startNode.tls.ca',
      "is missing; expected the authority of your nodes, also for a client. Add ca: readFileSync('ca.pem'), or ca: tls.rootCertificates to trust the public authorities",
    )
  if (!ca.every((one) => Buffer.from(one ?? '').includes('-----BEGIN')))
    throw new InputError(
      'startNode.tls.ca',
      'is no certificate; expected the content of a PEM file, not its path',
    )
  refuseOtherTrust(options, insecure === true, verifyNames === true)
  // Without a value, Node would follow NODE_TLS_REJECT_UNAUTHORIZED.
  const shared = { ...options, ca, rejectUnauthorized: options.rejectUnauthorized !== false }
  const secureContext = options.secureContext ?? contextOf(shared)
  return {
    listening: { ...shared, requestCert: options.requestCert !== false },
    connecting: (to) => ({
      ...shared,
      secureContext,
      ...(verifyNames && { checkServerIdentity: (_, certificate) => whyNotOf(to, certificate) }),
    }),
  }
}

function refuseOtherTrust(options: TlsOptions, isInsecure: boolean, verifiesNames: boolean): void {
  const found = {
    rejectUnauthorized: options.rejectUnauthorized === false,
    secureContext: Boolean(options.secureContext),
    SNICallback: Boolean(options.SNICallback),
    requestCert: verifiesNames && options.requestCert === false,
  }
  for (const [field, isGiven] of Object.entries(found))
    if (isGiven && (verifiesNames || !isInsecure))
      throw new InputError(
        `startNode.tls.${field}`,
        `could accept a certificate that ca has not signed; leave it out${verifiesNames ? '' : ', or add insecure: true'}`,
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
