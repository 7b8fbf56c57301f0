import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { Journal, Outbox } from 'seedbed/protocols/journal'
import { Context, remote, Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type Notice, type Mailer } from './mailer.js'

/** The event that a scan records. `returned` cancels a delivery. @internal */
export type ScanKind = 'arrived' | 'left' | 'delivered' | 'returned'

/** The record of a scanned parcel. @public */
export interface Scan {
  /** The ID of the scan. Copies with the same ID count once. */
  readonly scan: string
  readonly parcel: string
  readonly kind: ScanKind
  readonly terminal: NodeId
  /** The time of the scan by the clock of the terminal, ms. */
  readonly at: number
}

/**
 * Returns the scan that determines where a parcel is. The result depends only on the set of scans, not on the order or number of their arrivals. After a delivery only a
 * return counts, because terminals may scan a parcel late.
 * @internal
 */
export function latestOf(scans: Iterable<Scan>): Scan | undefined {
  let latest: Scan | undefined
  for (const scan of [...scans].sort(byTime))
    if (latest?.kind !== 'delivered' || scan.kind === 'returned') latest = scan
  return latest
}

const byTime = (a: Scan, b: Scan): number => a.at - b.at || (a.scan < b.scan ? -1 : 1)

/** Determines where each parcel is from the scans received so far. @public */
export class Tracking extends Service {
  private readonly scansOf = new Map<string, Map<string, Scan>>()
  private readonly journal = new Journal<Scan>(this.env.disk, 'received', (scan) => this.add(scan))
  private readonly mailer = remote<Mailer>(this.env, 'mailer', { timeout: 60 })
  private readonly notices = new Outbox<Notice>(this.env, 'notices', async (notice) => this.send(notice))
  private readonly noticed = new Set<string>()

  start(): Promise<void> {
    this.journal.open()
    for (const { scan } of this.env.disk.recover<Notice>('notices')) this.noticed.add(scan)
    // The service may have crashed after it stored a scan and before it stored the notice.
    for (const parcel of this.scansOf.keys()) this.notify(parcel)
    return this.notices.start()
  }

  record(scan: Scan): void {
    if (!this.isKnown(scan)) this.journal.commit(scan)
    this.notify(scan.parcel)
  }

  status(parcel: string): Scan | null {
    return this.latest([...(this.scansOf.get(parcel)?.values() ?? [])]) ?? null
  }

  protected isKnown({ parcel, scan }: Scan): boolean {
    return this.scansOf.get(parcel)?.has(scan) === true
  }

  /**
   * @param scans - in the order of their arrival
   * @param scans - in the order in which they came
   */
  protected latest(scans: readonly Scan[]): Scan | undefined {
    return latestOf(scans)
  }

  /** Sends one notice for each change of status. A late or repeated scan changes nothing. */
  private notify(parcel: string): void {
    const latest = this.status(parcel)
    if (latest === null || this.noticed.has(latest.scan)) return
    this.noticed.add(latest.scan)
    this.notices.put({ parcel, scan: latest.scan })
  }

  private add(scan: Scan): void {
    const scans = this.scansOf.get(scan.parcel) ?? new Map<string, Scan>()
    this.scansOf.set(scan.parcel, scans.set(scan.scan, scan))
  }

  private async send(notice: Notice): Promise<boolean> {
    return (await this.mailer.send(notice, Context.background(this.env))).ok
  }
}

/** Creates the tracking service. @public */
export const trackingServer = readyFactory(
  'trackingServer',
  (_options?: object, tracking: typeof Tracking = Tracking): ProcessFactory =>
    (env: Env) =>
      new tracking(env),
  { options: {} },
)
