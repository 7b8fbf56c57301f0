import type { Env, ProcessFactory } from 'seedbed'
import { Outbox } from 'seedbed/protocols/journal'
import { Context, remote, Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type Scan, type Tracking } from './tracking.js'

/** Scans parcels, even while it is cut off from the other nodes. @public */
export class Terminal extends Service {
  private readonly tracking = remote<Tracking>(this.env, 'tracking', { timeout: 60 })
  private readonly scans = new Outbox<Scan>(this.env, 'scans', async (scan) => this.send(scan))
  private readonly known = new Set<string>()

  start(): Promise<void> {
    for (const { scan } of this.env.disk.recover<Scan>('scans')) this.known.add(scan)
    return this.scans.start()
  }

  /** Stores a scan and confirms it. A courier repeats a scan that was not confirmed. */
  scan(scanned: Omit<Scan, 'at' | 'terminal'>): 'beep' {
    if (this.known.has(scanned.scan)) return 'beep'
    this.known.add(scanned.scan)
    this.scans.put({ ...scanned, terminal: this.env.id, at: this.env.now() })
    return 'beep'
  }

  private async send(scan: Scan): Promise<boolean> {
    return (await this.tracking.record(scan, Context.background(this.env))).ok
  }
}

/** Creates terminals. @public */
export const terminalServer = readyFactory(
  'terminalServer',
  (_options?: object, terminal: typeof Terminal = Terminal): ProcessFactory =>
    (env: Env) =>
      new terminal(env),
  { options: {} },
)
