import type { ProgramMachine } from '../../machine/runtime.js'
import type { TestRun } from '../tests/test-run.js'
import type { Commands } from './commands.js'
import { Streams } from './streams.js'

/** After so many rounds at one instant, 1 ms passes. Otherwise time would stand still while two processes answer each other. */
const MAX_ROUNDS = 50

/** The processes of one run of a test, and what they share. They take turns in an order that the seed decides. */
export class ProcessTable<Process extends { proceed(): void }> {
  /** The processes by their IDs. One that has ended stays until its parent has waited for it. */
  readonly all = new Map<number, Process>()
  /** The names of the modules that have run. */
  readonly versions = new Set<string>()
  readonly streams = new Streams(() => this.wake())
  private started = 0
  private isDue = false
  private rounds = 0
  private instant = 0

  constructor(
    readonly machine: ProgramMachine,
    readonly test: TestRun,
    readonly commands: Commands,
  ) {}

  /** Adds a process, and returns its ID. */
  add(process: Process): number {
    const pid = this.machine.pid + this.started++
    this.all.set(pid, process)
    return pid
  }

  /** Gives each process a turn after this event. */
  wake(): void {
    if (this.isDue) return
    this.isDue = true
    const { effects, timers } = this.machine
    const now = effects.uptime()
    this.rounds = now === this.instant ? this.rounds + 1 : 0
    this.instant = now
    timers.after(this.rounds < MAX_ROUNDS ? 0 : 1, () => {
      this.isDue = false
      const left = [...this.all.values()]
      const random = effects.env.random('processes')
      while (left.length > 0 && !effects.over) left.splice(random.int(0, left.length - 1), 1)[0].proceed()
    })
  }
}
