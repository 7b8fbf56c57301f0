import { resolve } from 'node:path'
import { isReading, isSuccess } from '../operation.js'
import type { RequestOptions, Source } from '../source.js'
import { readFlow } from './flow.js'
import { valuesOf, wordsOf } from './private-values.js'
import { isLogout, replay } from './replay.js'

export const isRecordingFile = (file: string): boolean => /\.har(\.zip|\.json)?$/i.test(file)

/** A value that a recording has, and that no output may show. */
interface Secret {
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
    isRecording: true,
    routes: [...new Set(tested.map(({ operation }) => operation.route))],
    notes:
      leftOut.length === 0
        ? []
        : [`${name}: ${sent.length} of ${total} requests are sent. Left out: ${counts}`],
    play: (session) => replay(session, flow, options),
  }
}

/** The values of a recording that results refer to. */
export interface RecordedValues {
  /** The passwords and tokens, by their placeholders. */
  readonly secrets: ReadonlyMap<string, Secret>
  readonly values: ReturnType<typeof valuesOf>
}

/** @throws InputError */
export function recordedValues(name: string): RecordedValues {
  const flow = readFlow(resolve(name))
  const words = wordsOf(flow.steps)
  const secrets = new Map(
    [...flow.secrets].map(([value, { placeholder }]) => [placeholder, { value, isPublic: words.has(value) }]),
  )
  return { secrets, values: valuesOf(flow) }
}
