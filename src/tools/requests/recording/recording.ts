import { resolve } from 'node:path'
import { isReading, isSuccess } from '../operation.js'
import type { RequestOptions, Source } from '../source.js'
import { readFlow } from './flow.js'
import { isLogout, replay } from './replay.js'

export const isRecordingFile = (file: string): boolean => /\.har(\.zip|\.json)?$/i.test(file)

/** A value that a recording has, and that no output may show. */
export interface Secret {
  readonly value: string
  /** Whether it is also a word of a path or the name of a field, such as the password `admin`. Hiding it there would give it away. */
  readonly isPublic: boolean
}

/**
 * Returns a source that sends the requests of a HAR file.
 *
 * @throws InputError when the file is invalid, is beyond a limit, or has no request that writes
 */
export function recordingSource(file: string, options: RequestOptions): Source {
  const flow = readFlow(file)
  const { name, steps } = flow
  const sent = steps.filter((step) => !isLogout(step))
  const leftOut = [...flow.leftOut, ['that log out', steps.length - sent.length] as const].filter(
    ([, count]) => count > 0,
  )
  const total = leftOut.reduce((sum, [, count]) => sum + count, sent.length)
  const counts = leftOut.map(([kind, count]) => `${count} ${kind}`).join(', ')
  const tested = sent.filter((step) => isSuccess(step.answer) || !isReading(step))
  return {
    name,
    routes: [...new Set(tested.map(({ operation }) => operation.route))],
    notes:
      leftOut.length === 0
        ? []
        : [`${name}: ${sent.length} of ${total} requests are sent. Left out: ${counts}`],
    play: (session) => replay(session, flow, options),
  }
}

/**
 * Returns the secrets of a recording by their placeholders.
 *
 * @throws InputError
 */
export function recordedSecrets(name: string): Map<string, Secret> {
  const { steps, secrets } = readFlow(resolve(name))
  const words = new Set(
    steps.flatMap(({ operation, slots }) => [
      ...operation.route.split(/[ /]/),
      ...slots.flatMap(({ place, name }) => (place === 'path' ? [] : name)),
    ]),
  )
  return new Map(
    [...secrets].map(([value, { placeholder }]) => [placeholder, { value, isPublic: words.has(value) }]),
  )
}
