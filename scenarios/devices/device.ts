import type { Env, ProcessFactory } from 'seedbed'
import { Outbox } from 'seedbed/protocols/journal'
import { Context, remote, Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import type { Ingest, Reading } from './ingest.js'

/** The interval between two readings, ms. */
const READING_INTERVAL = 200

/** The time for which a device keeps a reading that it could not send, ms. After that it remembers only that there was one. */
const KEEP_FOR = 1_500

/** A meter with a radio. It counts from zero after each start. @public */
export class Device extends Service {
  private readonly ingest = remote<Ingest>(this.env, 'ingest', { timeout: 60 })
  private readonly readings = new Outbox<Reading>(this.env, 'measured', (reading) => this.send(reading))
  private sequence = 0
  private counter = 0

  start(): Promise<void> {
    this.sequence = this.lastSequence()
    this.env.setTimer('measure', READING_INTERVAL)
    return this.readings.start()
  }

  protected lastSequence(): number {
    return this.env.disk.recover<Reading>('measured').length
  }

  timeout(): void {
    this.env.setTimer('measure', READING_INTERVAL)
    this.counter += this.env.random('use').int(0, 5)
    const { sequence, counter } = { sequence: ++this.sequence, counter: this.counter }
    this.readings.put({ device: this.env.id, sequence, at: this.env.now(), counter })
  }

  private async send(reading: Reading): Promise<boolean> {
    const isKept = this.env.now() - reading.at <= KEEP_FOR
    const sent = isKept ? reading : { ...reading, counter: null }
    return (await this.ingest.take(sent, Context.background(this.env))).ok
  }
}

/** Creates meters. @public */
export const meterDevice = readyFactory(
  'meterDevice',
  (_options?: object, device: typeof Device = Device): ProcessFactory =>
    (env: Env) =>
      new device(env),
  { options: {} },
)
