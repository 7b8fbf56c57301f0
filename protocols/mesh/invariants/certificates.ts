import type { Check, MessageView, NodeId, NodeView, RunView } from 'seedbed'
import { checkOfReplies } from '../../common/replies.js'
import {
  type Certificate,
  certificateTimes,
  type SecuredAnswer,
  type SecuredRequest,
  type SigningRequest,
} from '../certificates.js'
import { conformance, guarantee } from '../../common/kinds.js'

/** Describes a certificate that is no longer valid. Returns undefined for others. */
const mistakeIn = (shown: Certificate | undefined, run: RunView): string | undefined =>
  shown && Math.min(shown.until, shown.issuer.until) <= run.now()
    ? `the expired certificate of ${shown.name}`
    : undefined

/**
 * Checks that a service refuses a caller, and the answer of another service, if the certificate had expired at its arrival. Services must show
 * one to each other, and a refusal must reach the visitor.
 * @internal
 */
export const expiredCertificatesAreRefused: Check = {
  name: 'expired-certificates-are-refused',
  kind: 'guarantee',
  monitor(run) {
    /** By service: what it must refuse in its next reply. Requests do not overlap. */
    const mistakes = new Map<NodeId, string>()
    return {
      changed: ({ id, up }) => void (up || mistakes.delete(id)),
      received({ from, to, body }: MessageView<SecuredRequest | undefined>) {
        if (from === 'authority' || to === 'authority' || to.startsWith('c')) return undefined
        const isMissing = !from.startsWith('c') && body?.certificate === undefined
        const mistake = isMissing
          ? `a message of ${from} without a certificate`
          : mistakeIn(body?.certificate, run)
        if (mistake) mistakes.set(to, mistake)
        return undefined
      },
      sent({ from, kind, body }: MessageView<SecuredAnswer | undefined>) {
        const mistake = mistakes.get(from)
        if (kind !== 'reply' || mistake === undefined) return undefined
        mistakes.delete(from)
        return body !== undefined && !('refused' in body) ? `${from} accepted ${mistake}` : undefined
      },
    }
  },
}

/** Checks that the authority signs only for a valid proof, and only in the name of its caller. */
export const certificatesNeedAProof: Check = guarantee(
  checkOfReplies<SigningRequest, Certificate | null>(
    'certificates-need-a-proof',
    (run) =>
      ({ server, caller, request: { proof }, answer }) => {
        if (server !== 'authority' || answer === null) return undefined
        const mistake = proof === 'token' ? undefined : mistakeIn(proof, run)
        if (mistake) return `${server} accepted ${mistake} as a proof`
        return answer.name !== caller ? `${caller} got a certificate for ${answer.name}` : undefined
      },
  ),
)

/**
 * Checks that the authority signs only for a valid proof, for the caller, and for the usual life. The certificate of its issuer must last as long,
 * and is replaced only after half of its life.
 * @internal
 */
export const certificatesAreSignedRightly: Check = conformance(
  checkOfReplies<SigningRequest, Certificate | null>('certificates-are-signed-rightly', (run) => {
    let last: number | undefined
    return ({ server, caller, request: { proof }, answer }) => {
      if (server !== 'authority') return undefined
      const mistake = proof === 'token' ? undefined : mistakeIn(proof, run)
      if (answer === null) return !mistake ? `${server} refused the valid proof of ${caller}` : undefined
      if (mistake) return `${server} accepted ${mistake} as a proof`
      const { name, until, issuer } = answer
      const life = Math.round(until - run.now())
      if (name !== caller || life !== certificateTimes.life)
        return `${caller} got a certificate for ${name} with a life of ${life} ms`
      if (issuer.until < until) return `${caller} got a certificate whose issuer expires before it`
      const distance = Math.round(issuer.until - (last ?? issuer.until))
      last = issuer.until
      return distance !== 0 && distance < certificateTimes.issuerLife / 2
        ? `${server} replaced the certificate of its issuer after ${distance} ms`
        : undefined
    }
  }),
)

/** How long a request for a certificate may take, ms. */
const SIGNING = 1_000

/** How long a certificate may be missing after an outage, with a little for the request, ms. */
const RENEWAL_TIME = certificateTimes.retry + 2 * SIGNING

/** The longest outage of the authority without expired certificates, ms. */
const LONGEST_HARMLESS_OUTAGE = certificateTimes.life / 2 - RENEWAL_TIME

/**
 * Checks that services trust each other, unless the authority has been down for half the life of a certificate. It compares refusals with the last
 * outage. A service that restarts in an outage has no certificate until its end.
 * @internal
 */
export const outagesStayUnnoticed: Check = {
  name: 'outages-stay-unnoticed',
  kind: 'conformance',
  needsClients: true,
  monitor(run: RunView) {
    let outage = { from: 0, to: 0 }
    let restarted = -Infinity
    let isVisitorWrong = false
    const down = new Set<string>()
    return {
      received({ from, kind, body }: MessageView<SecuredRequest>) {
        if (kind === 'request' && from.startsWith('c'))
          isVisitorWrong = mistakeIn(body.certificate, run) !== undefined
        return undefined
      },
      changed({ id, up }: NodeView) {
        if (id !== 'authority') {
          if (!up) down.add(id)
          else if (down.delete(id)) restarted = run.now()
          return undefined
        }
        if (!up && outage.to < Infinity) outage = { from: run.now(), to: Infinity }
        if (up && outage.to === Infinity) outage = { ...outage, to: run.now() }
        return undefined
      },
      sent({ from, to, kind, body }: MessageView<Partial<SecuredAnswer> | null | undefined>) {
        if (kind !== 'reply' || !body || !('refused' in body) || isVisitorWrong) return undefined
        const now = run.now()
        const isLong = Math.min(outage.to, now) - outage.from >= LONGEST_HARMLESS_OUTAGE
        const hasRestarted = restarted + SIGNING >= outage.from && restarted <= outage.to
        if (now <= restarted + SIGNING || ((isLong || hasRestarted) && now <= outage.to + RENEWAL_TIME))
          return undefined
        const hours = (ms: number): string => `${(ms / 3_600_000).toFixed(1)} h`
        const last = `the last outage of the authority began ${hours(now - outage.from)} ago`
        const end = outage.to < Infinity ? ` and ended ${hours(now - outage.to)} ago` : ''
        return `${from} refused a request of ${to}, because ${body.refused}; ${last}${end}`
      },
    }
  },
}
