import type { Operation } from '../operation.js'
import { HistoryFormatError } from './element-splitter.js'
import type { HistoryEvent } from './history-event.js'
import { IndependentKeyDetector, IndependentKeySplitter } from './independent-keys.js'
import { OperationNames } from './operation-names.js'
import { type EventPosition, OperationPairs } from './operation-pairs.js'

/** Turns the events of a file into operations: translates their names, splits independent keys, and pairs them. */
export class EventSequence {
  private readonly names: OperationNames | undefined
  /** Present as long as later events can change whether the keys are independent. */
  private detector: IndependentKeyDetector | undefined
  /** All events, as long as there is a detector. */
  private held: { readonly event: HistoryEvent; readonly place: EventPosition }[] = []
  /** The number of held events that `paired` has. */
  private replayed = 0
  private splitter: IndependentKeySplitter | undefined
  private paired: OperationPairs
  private isUnclear = false

  constructor(
    private readonly source: string,
    independent: boolean | 'auto',
    private readonly model: string | undefined,
  ) {
    this.names = model === undefined ? undefined : new OperationNames(model)
    this.paired = new OperationPairs(model)
    if (independent === 'auto') this.detector = new IndependentKeyDetector(model)
    else if (independent) this.splitter = new IndependentKeySplitter(model)
  }

  /** @throws HistoryFormatError if the event does not fit the earlier ones. For a held event, the error comes when the operations are needed */
  add(given: HistoryEvent, place: EventPosition): void {
    const f = this.names?.operation(given.f) ?? given.f
    const event = f === given.f ? given : { ...given, f }
    if (this.detector === undefined) return this.pair(event, place)
    this.detector.add(event)
    this.held.push({ event, place })
    if (this.detector.isRuledOut) this.end()
  }

  /** Makes the decision on independent keys final. */
  end(): void {
    this.replay()
    this.detector = undefined
    this.held = []
  }

  get pairs(): OperationPairs {
    this.replay()
    return this.paired
  }

  get hasIndependentKeys(): boolean {
    this.replay()
    return this.splitter !== undefined
  }

  /** @throws HistoryFormatError if it is unclear whether keys are independent, or a request has its value only in its completion */
  operations(): Operation[] {
    const history = this.pairs.operations()
    if (this.isUnclear)
      throw new HistoryFormatError(
        this.source,
        history[0].invoked,
        'every value is a pair, which may be [key value] of independent keys or one value; choose with the option independent (--independent or --no-independent)',
      )
    const late = this.paired.lateValue
    if (late !== undefined) throw new HistoryFormatError(this.source, late.line, late.message)
    return history
  }

  /** Adds the position of an event to an error. */
  locateError(error: unknown, { line, number }: EventPosition): HistoryFormatError {
    const place = this.paired.countsEvents ? `event ${number}: ` : ''
    return new HistoryFormatError(this.source, line, place + (error as Error).message)
  }

  /** Pairs the held events. It starts again if the detector has changed its result. */
  private replay(): void {
    if (this.detector === undefined) return
    const { result } = this.detector
    this.isUnclear = result === 'unclear'
    if ((result === 'yes') !== (this.splitter !== undefined)) {
      this.splitter = result === 'yes' ? new IndependentKeySplitter(this.model) : undefined
      this.paired = new OperationPairs(this.model)
      this.replayed = 0
    }
    for (; this.replayed < this.held.length; this.replayed++)
      this.pair(this.held[this.replayed].event, this.held[this.replayed].place)
  }

  private pair(given: HistoryEvent, place: EventPosition): void {
    try {
      const event = this.splitter?.split(given) ?? given
      const value = this.names?.transaction(event.value) ?? event.value
      this.paired.add(value === event.value ? event : { ...event, value }, place)
    } catch (error) {
      throw this.locateError(error, place)
    }
  }
}
