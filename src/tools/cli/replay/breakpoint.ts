import inspector from 'node:inspector'
import type { TraceEvent } from 'seedbed/trace'
import { InputError, invalidValue, formatValue } from '../../../engine/input/index.js'
import type { OnStep } from '../../../runs/run/simulation-options.js'

/** Captured at load time, because they are replaced while hosted programs run. */
const { open, url } = inspector
const { debugPort, stderr } = process

export const isDebugged = (): boolean => url() !== undefined

const formatStepId = ({ node, at }: TraceEvent): string => `${node}@${at}`

/** Stops in the debugger just before one step of a run. */
export class Breakpoint {
  private readonly node: string | undefined
  private readonly at: number
  private hasStopped = false
  private nearest: TraceEvent | undefined

  /** @throws InputError unless the text is a time, with or without a node */
  constructor(private readonly text: string) {
    const [, node, ms] = /^(?:(.+)@)?(\d+(?:\.\d+)?) ?(?:ms)?$/.exec(text) ?? []
    if (ms === undefined)
      throw invalidValue('--break', 'the time of a step in milliseconds, such as 205.5 or n3@205.5', text)
    this.node = node
    this.at = Number(ms)
  }

  readonly onStep: OnStep = (event, state) => {
    if (this.hasStopped) return
    if (Math.abs(event.at - this.at) < Math.abs((this.nearest?.at ?? Infinity) - this.at))
      this.nearest = event
    if (event.at !== this.at || event.node !== (this.node ?? event.node)) return
    this.hasStopped = true
    if (!isDebugged()) {
      stderr.write(
        `seedbed: stopped before ${formatStepId(event)}. Attach your editor's debugger, or open chrome://inspect\n`,
      )
      open(debugPort, '127.0.0.1', true)
    }
    beforeStep(event, state)
  }

  /** @throws InputError if the run had no such step */
  assertReached(): void {
    if (!this.hasStopped)
      throw new InputError(
        '--break',
        `the run has no step ${formatValue(this.text)}; the nearest one is ${formatStepId(this.nearest!)}`,
      )
  }
}

/** Pauses in the debugger, where the user can inspect both arguments. */
function beforeStep(event: TraceEvent, state: object | null): unknown {
  // oxlint-disable-next-line no-debugger
  debugger
  return [event, state]
}
