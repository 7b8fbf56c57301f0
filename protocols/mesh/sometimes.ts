import { type MessageView, sometimes, type Sometimes } from 'seedbed'
import type { Certificate, SecuredAnswer } from './certificates.js'
import type { ConfigUpdate, WebAnswer } from './config.js'
import type { ProgramRequest } from './releases.js'

/** States that a campaign with rollouts must reach. @public */
export const rolloutSometimes: readonly Sometimes[] = [
  sometimes('two versions that get requests at the same time', () => {
    let last = ''
    const seen = new Set<string>()
    return {
      // The former version answers again.
      sent({ kind, body }: MessageView<Partial<WebAnswer> | null | undefined>) {
        if (kind !== 'reply' || body?.status !== 200) return false
        const { version } = body as { readonly version: string }
        if (version === last) return false
        last = version
        const isBack = seen.has(version)
        seen.add(version)
        return isBack
      },
    }
  }),
  sometimes('a cluster that was removed', () => {
    let most = 0
    return {
      received({ body }: MessageView<Partial<ConfigUpdate> | null | undefined>) {
        const count = body?.config?.clusters?.length
        if (count === undefined) return false
        most = Math.max(most, count)
        return count < most
      },
    }
  }),
]

/** States that a campaign with outages of the authority must reach. @public */
export const certificateSometimes: readonly Sometimes[] = [
  sometimes('a certificate that has expired', () => ({
    sent: ({ from, body }: MessageView<Partial<SecuredAnswer> | null | undefined>) =>
      from === 'payments' && !!body && 'refused' in body,
  })),
  sometimes('a certificate of a second issuer', () => {
    const issuers = new Set<number>()
    return {
      received({ from, body }: MessageView<Certificate | null | undefined>) {
        if (from === 'authority' && body) issuers.add(body.issuer.until)
        return issuers.size > 1
      },
    }
  }),
]

/** States that a campaign with releases must reach. @public */
export const releaseSometimes: readonly Sometimes[] = [
  sometimes('a program that returns to the previous release', () => {
    const newest = new Map<string, number>()
    return {
      received({ to, body }: MessageView<ProgramRequest | null | undefined>) {
        if (body?.f !== 'run') return false
        const before = newest.get(to) ?? 0
        newest.set(to, body.release)
        return body.release < before
      },
    }
  }),
  sometimes('the last release', () => ({
    received: ({ body }: MessageView<ProgramRequest | null | undefined>) =>
      body?.f === 'run' && body.release === 4,
  })),
]
