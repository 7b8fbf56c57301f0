import type { Note } from '../../../checks/check/index.js'
import { showValue } from '../../../checks/check/values.js'
import { InputError, thrownAt, withPlace } from '../../../engine/input/index.js'
import { type SimNode, toMillis } from '../../../engine/kernel/index.js'
import type { Recorder } from '../../../engine/trace/index.js'
import type { RunSite } from '../fair-phase.js'
import type { RunResult } from '../run-result.js'
import { errorText } from '../violations.js'
import { type Controls, DrivenSim } from './driven-sim.js'
import { StoryFaults, StoryNodeView } from './faults.js'
import { Messages } from './messages.js'
import type { StoryEnd } from './plan-times.js'
import { Call, Waits } from './waits.js'

/** The first phase of a run with a story. */
export class StoryRun implements Controls {
  readonly waits: Waits
  readonly messages: Messages
  readonly faults: StoryFaults
  readonly notes: Note[] = []
  readonly rules = new Map<Call, boolean>()
  readonly nodes: readonly StoryNodeView[]
  private endedAt: number | undefined
  private isOver = false

  /** @param recorder - is given if the run has a trace */
  constructor(
    readonly site: RunSite,
    private readonly recorder: Recorder | undefined,
  ) {
    this.nodes = site.world.nodes.map((node) => new StoryNodeView(node, () => site.world.now))
    this.waits = new Waits(site.world)
    this.messages = new Messages(site.world, (error) => this.fail(error))
    this.faults = new StoryFaults(site, this.nodes)
  }

  get end(): StoryEnd {
    return {
      at: this.endedAt ?? Math.floor(toMillis(this.site.world.now)) + 1,
      isComplete: this.endedAt !== undefined,
    }
  }

  /** Runs the story, and ends its faults. Returns whether the run goes on. @throws InputError if the story uses the simulation wrongly */
  async play(): Promise<boolean> {
    const { world, monitors, parts } = this.site
    const hasFailed = (): boolean => monitors.violations.length > 0
    await world.run(0)
    if (hasFailed()) return false
    void Promise.resolve(new DrivenSim(this))
      .then(parts.story!.script)
      .catch((error: unknown) => this.fail(error))
      .finally(() => (this.isOver = true))
    do {
      await this.waits.runStory()
      if (!this.isOver) await this.waits.runWorld()
    } while (!this.isOver && !hasFailed())
    if (hasFailed()) return false
    this.waits.assertNoneLeft()
    this.faults.end(() => true)
    this.endedAt = this.end.at
    return true
  }

  /** Returns the lines with `hold` or `loseAll` that have stopped no message. */
  idleRules(): Pick<RunResult, 'idleRules'> {
    const linesOf = (hasApplied: boolean): string[] =>
      [...this.rules].flatMap(([call, has]) => (has === hasApplied ? call.placed() : []))
    const idle = new Set(linesOf(false))
    for (const line of idle.size === 0 ? [] : linesOf(true)) idle.delete(line)
    return idle.size === 0 ? {} : { idleRules: [...idle] }
  }

  noted({ index }: SimNode, kind: string, data: unknown): void {
    if (!this.isOver) this.notes.push({ node: this.nodes[index], kind, data })
  }

  called(method: string): Call {
    const call = new Call(method)
    if (this.isOver)
      throw new InputError(
        'story',
        `${call.placed()} was called after the story had ended. Write await before the function that makes this call`,
      )
    const { recorder, site } = this
    recorder?.trace!.processes.story.push({
      position: recorder.events,
      at: toMillis(site.world.now),
      text: () => call.placed(),
    })
    return call
  }

  private fail(error: unknown): void {
    const { monitors } = this.site
    const at = thrownAt(error)
    // The command has its own copy of this class.
    const { name, field, message } = Object(error) as InputError
    if (name === 'InputError' && typeof field === 'string')
      monitors.unusable ??= new InputError(field, withPlace(message, at), '')
    const remarks = [...this.waits.unawaited].map((call) => `${call.placed()} was not awaited by then`)
    // Test runners colour their messages if they write to a terminal.
    // eslint-disable-next-line no-control-regex -- the codes of colours begin with this character
    const text = errorText(error).replace(/^Error: |\x1b\[[\d;]*m/g, '')
    monitors.add({
      check: 'story',
      message: [withPlace(text, at), ...comparedValues(error), ...remarks].join('\n'),
      ...at,
    })
  }
}

const LONGEST_VALUE = 1_000

/** Returns the values of a failed `expect`, if its message has shortened them. */
function comparedValues(error: unknown): string[] {
  const { message, expected, actual } = Object(error) as Record<string, unknown>
  if (!/…|Array\(|Object \(/.test(String(message)) || actual === undefined) return []
  try {
    return Object.entries({ expected, received: actual }).map(
      ([name, value]) => `${name}: ${showValue(value).slice(0, LONGEST_VALUE)}`,
    )
  } catch {
    // A process contains itself.
    return []
  }
}
