import type { Env, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'

/** A reading of a meter. @public */
export interface Reading {
  readonly device: string
  /** The number of the reading. It continues after a restart. */
  readonly sequence: number
  /** The time of the reading by the clock of the device, ms. */
  readonly at: number
  /** The consumption since the start of the device, Wh; null if the device has lost it. */
  readonly counter: number | null
}

/** The maximum age of a reading at its arrival, ms. Older ones are counted but not kept, because reports for their time are complete. */
const LATE = 1_000

/** The period over which the present consumption is computed, ms. */
export const WINDOW = 500

/** A received reading, and whether it was kept, came too late or is lost. @internal */
export type Taken = Reading & { readonly fate: 'kept' | 'late' | 'lost' }

/** The data that a dashboard shows for a device. @internal */
export interface Shown {
  /** The time of its newest reading, by its own clock, ms. */
  readonly latest: number | null
  /** The total consumption, Wh. */
  readonly used: number
  /** The recent consumption, Wh; null if it is unknown. */
  readonly lately: number | null
  /** The time of the dashboard, ms. */
  readonly now: number
}

/** Stores the readings of all devices. @public */
export class Ingest extends Service {
  /** By device and sequence number, in the order of arrival. */
  private readonly taken = new Map<string, Map<number, Taken>>()
  private readonly journal = new Journal<Taken>(this.env.disk, 'readings', (reading) => this.add(reading))

  start(): void {
    this.journal.open()
  }

  /** Records a reading once, as kept, late or lost. */
  take(reading: Reading): void {
    if (!this.isKnown(reading)) this.journal.commit({ ...reading, fate: this.fateOf(reading) })
  }

  protected isKnown({ device, sequence }: Reading): boolean {
    return this.taken.get(device)?.has(sequence) === true
  }

  private fateOf({ at, counter }: Reading): Taken['fate'] {
    if (counter === null) return 'lost'
    return this.env.now() - at > LATE ? 'late' : 'kept'
  }

  show(device: string): Shown {
    const kept = [...(this.taken.get(device)?.values() ?? [])].filter(({ fate }) => fate === 'kept')
    const inOrder = [...kept].sort((a, b) => a.sequence - b.sequence)
    const now = this.env.now()
    const recent = inOrder.filter(({ at }) => now - at <= WINDOW)
    return {
      latest: this.latest(kept)?.at ?? null,
      used: this.used(inOrder),
      lately: this.lately(recent),
      now,
    }
  }

  /** Returns the newest reading by the clock of the device, which need not be the last one to arrive. */
  protected latest(kept: readonly Reading[]): Reading | undefined {
    return kept.reduce<Reading | undefined>(
      (latest, one) => (latest && latest.at > one.at ? latest : one),
      undefined,
    )
  }

  private used(readings: readonly Reading[]): number {
    return readings
      .slice(1)
      .reduce((sum, { counter }, i) => sum + this.usedBetween(readings[i].counter!, counter!), 0)
  }

  /** Returns the consumption between two readings. If the counter has fallen, the meter has restarted from zero. */
  protected usedBetween(before: number, after: number): number {
    return after >= before ? after - before : after
  }

  /** Returns the consumption over these readings, or null if there are too few to know it. */
  protected lately(readings: readonly Reading[]): number | null {
    return readings.length < 2 ? null : this.used(readings)
  }

  private add(reading: Taken): void {
    const { device, sequence } = reading
    this.taken.set(device, (this.taken.get(device) ?? new Map<number, Taken>()).set(sequence, reading))
  }
}

/** Creates the service that stores readings. @public */
export const ingestServer = readyFactory(
  'ingestServer',
  (_options?: object, ingest: typeof Ingest = Ingest): ProcessFactory =>
    (env: Env) =>
      new ingest(env),
  { options: {} },
)
