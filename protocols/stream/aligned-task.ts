import type { Env, NodeId } from 'seedbed'
import * as rule from '../common/option-rules.js'
import { type StreamElement, Task } from './task.js'

/** The neighbours of a task. @internal */
export interface Neighbours {
  readonly inputs: readonly NodeId[]
  readonly output: NodeId
}

export const NEIGHBOUR_RULES: rule.OptionRules<Neighbours> = {
  inputs: rule.required(rule.array),
  output: rule.required(rule.string),
}

/** A task with several inputs. It aligns their barriers, so that its state belongs to one position in each of them. @internal */
export abstract class AlignedTask<S> extends Task<S> {
  /** The inputs whose barrier has arrived. Their elements wait for the barriers of the others. */
  private readonly aligned = new Set<NodeId>()
  private waiting: (readonly [StreamElement, NodeId])[] = []

  constructor(
    env: Env,
    protected readonly neighbours: Neighbours,
  ) {
    super(env, neighbours.output)
  }

  protected override restore(state: S | null): 'restored' {
    this.aligned.clear()
    this.waiting = []
    this.setState(state)
    return 'restored'
  }

  protected abstract setState(state: S | null): void

  protected abstract state(): S

  protected override process(element: StreamElement, from: NodeId): void {
    if (this.mustWait(from)) this.waiting.push([element, from])
    else if (element.type === 'barrier') this.align(element.checkpoint, from)
    else this.handle(element, from)
  }

  protected abstract handle(element: Exclude<StreamElement, { type: 'barrier' }>, from: NodeId): void

  protected mustWait(input: NodeId): boolean {
    return this.aligned.has(input)
  }

  private align(checkpoint: number, from: NodeId): void {
    this.aligned.add(from)
    if (this.aligned.size < this.neighbours.inputs.length) return
    this.snapshot(checkpoint, this.state())
    this.emit({ type: 'barrier', checkpoint })
    this.aligned.clear()
    for (const [element, input] of this.waiting.splice(0)) this.process(element, input)
  }
}
