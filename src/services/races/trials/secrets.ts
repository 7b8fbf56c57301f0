import { InputError } from '../../../engine/input/index.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { PrivateText, type PrivateValue } from '../../../runs/secrets/private-text.js'
import {
  type HttpRequest,
  type RecordedValues,
  recordedValues,
  withSecrets,
  withValues,
} from '../../requests/index.js'
import { mapTexts, withoutPrivate } from './private-data.js'
import { keepPrivate } from '../../../runs/secrets/conceal.js'

/**
 * The values of recordings that no output may show. Passwords and tokens are placeholders until a request is sent. Other private values are real
 * during a run, because the search compares them with rows and varies them.
 */
export class Secrets {
  private readonly files = new Map<string, RecordedValues>()
  /** The passwords and tokens that the service has received. */
  private readonly sent = new Map<string, PrivateValue & { readonly recording: string }>()
  /** The other private values of the run. */
  private readonly used = new Map<string, PrivateValue>()

  /** Begins a search or a confirmation, whose result must not depend on earlier ones. */
  forget(): void {
    this.sent.clear()
    this.used.clear()
  }

  /** Returns the private values of these recordings, without passwords and tokens. */
  privateIn(recordings: readonly string[]): PrivateValue[] {
    return recordings
      .flatMap((recording) => this.read(recording).values)
      .flatMap(({ value, isPrivate }, n) =>
        isPrivate ? { name: `recorded-value-${n + 1}`, value, mayVary: true } : [],
      )
  }

  /** The private values of the run, of all kinds. */
  get all(): PrivateValue[] {
    return [...this.sent.values(), ...this.used.values()]
  }

  /** Notes that the run has these values. */
  use(values: readonly PrivateValue[]): void {
    for (const one of values) this.used.set(one.name, one)
    outsideHandlers(() => keepPrivate(values))
  }

  /**
   * Returns an operation with values in place of its references.
   *
   * @throws InputError when a recording is gone or has changed
   */
  resolved<T extends { readonly recordings?: readonly string[] }>(operation: T): T {
    const { recordings } = operation
    if (recordings === undefined) return operation
    const all = this.privateIn(recordings)
    const valueOf = (name: string): string => {
      const { value } = all.find((one) => one.name === name) ?? lacking(recordings.join(', '), name)
      this.use(all.filter((one) => value.includes(one.value)))
      return value
    }
    return mapTexts(operation, (text) => withValues(text, valueOf))
  }

  /** @throws InputError when the recording is gone or has changed */
  revealed(request: HttpRequest): HttpRequest {
    const { recording } = request
    return recording === undefined ? request : withSecrets(request, (name) => this.valueOf(name, recording))
  }

  /** Returns plain data without any private value of the run. */
  hidden<T>(data: T): T {
    return withoutPrivate(this.withPlaceholders(data), [...this.used.values()])
  }

  /** Returns plain data with placeholders in place of the passwords and tokens that were sent. */
  withPlaceholders<T>(data: T): T {
    if (this.sent.size === 0) return data
    const [exact, all] = [true, false].map((isExact) => new PrivateText([...this.sent.values()], isExact))
    const added = new Map<object, object>()
    const inRequest = (text: string, request: object): string =>
      exact.hidden(text, ({ name, value }) => {
        added.set(request, { recording: this.sent.get(value)!.recording })
        return name
      })
    return mapTexts(
      data,
      (text, request) => (request ? inRequest(text, request) : all.hidden(text)),
      (request) => added.get(request) ?? {},
    )
  }

  private valueOf(name: string, recording: string): string {
    const { value, isPublic } = this.read(recording).secrets.get(name) ?? lacking(recording, name)
    if (isPublic) return value
    this.sent.set(value, { name, value, recording })
    outsideHandlers(() => keepPrivate([{ name, value }]))
    return value
  }

  private read(recording: string): RecordedValues {
    if (!this.files.has(recording))
      this.files.set(
        recording,
        outsideHandlers(() => valuesIn(recording)),
      )
    return this.files.get(recording)!
  }
}

function lacking(recording: string, name: string): never {
  throw new InputError(recording, `it has changed, and has no value for ${name}`)
}

function valuesIn(recording: string): RecordedValues {
  try {
    return recordedValues(recording)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    throw new InputError(
      '',
      `a request needs a secret from a recording, relative to the working directory: ${error.message}`,
    )
  }
}
