import { assertFunction } from '../../../checks/check/answers.js'
import type { NodeView, Note } from '../../../checks/check/index.js'
import type { Operation } from '../../../checks/history/index.js'
import { at, type FaultDefinition, type FaultKind, type Written } from '../../../engine/faults/index.js'
import { InputError, invalidValue, shown, withCode } from '../../../engine/input/index.js'
import {
  type Process,
  type RandomStream,
  seal,
  type SimNode,
  toMillis,
} from '../../../engine/kernel/index.js'
import { handedOver } from '../../../engine/kernel/seal.js'
import type { Answer, Lasting, MessageFilter, Sim, SimMessage, Truthy, Within } from '../../scenario/sim.js'
import {
  checkedTime,
  checkFields,
  checkPremise,
  checkSecondArgument,
  checkText,
  limitIn,
} from './arguments.js'
import { Call, Prevented } from './call.js'
import type { Controls } from './controls.js'
import { matcherOf } from './filters.js'
import { NamedNodes, type Node } from './named-nodes.js'
import { stateLines } from './node-states.js'

interface Addressed {
  readonly server?: Node
}

const EMPTY_LIST =
  'an empty array counts as true. Write array.length > 0 or array !== undefined in the condition of sim.until()'

/** Matches the names of timers that a program has set itself, as opposed to those of its simulated machine. */
const OF_PROGRAM = /of (?!0 ms)/

/** Checks the arguments of a story's calls, and passes them to the run. */
export class DrivenSim implements Sim {
  readonly servers: readonly NodeView[]
  readonly clients: readonly NodeView[]
  readonly #controls: Controls
  readonly #nodes: NamedNodes
  readonly #onTimer = new Set<(node: SimNode, name?: string) => void>()
  #requests = 0

  constructor(run: Controls) {
    const { world } = run.site
    this.#controls = run
    this.#nodes = new NamedNodes(run.nodes)
    this.servers = this.#nodes.withRole('server')
    this.clients = this.#nodes.withRole('client')
    const onTimer: typeof world.handling.onTimer = (node, name) => {
      for (const listener of this.#onTimer) listener(node, name)
    }
    world.handling.onTimer = onTimer
  }

  get now(): number {
    return toMillis(this.#controls.site.world.now)
  }

  get random(): RandomStream {
    return this.#controls.site.streams.get('story')
  }

  get history(): readonly Operation[] {
    return this.#controls.site.history.operations()
  }

  get notes(): readonly Note[] {
    return this.#controls.notes
  }

  node(name: string): NodeView {
    return this.#nodes.one(name, 'node')
  }

  assume<T>(premise: T): Truthy<T> {
    checkPremise(premise)
    const call = this.#controls.called('assume')
    return premise ? (premise as Truthy<T>) : this.#controls.discard(call)
  }

  advance(ms: number): Promise<void> {
    const within = checkedTime('sim.advance', ms)
    return this.#controls.waits.add(this.#controls.called('advance'), { within, expire: () => undefined })
  }

  step(count = 1, options?: Within): Promise<boolean> {
    if (!(Number.isInteger(count) && count >= 0))
      throw invalidValue('sim.step', 'called with a non-negative integer number of events', count)
    const { turn } = this.#controls.site.world
    let left = count
    let seen = -1
    const look = (): { value: boolean } | undefined => {
      // The story's own faults and requests run before the first evaluation, and do not count as steps.
      if (seen !== -1 && seen !== turn.progress) left--
      seen = turn.progress
      return left === 0 ? { value: true } : undefined
    }
    return this.#controls.waits.add(this.#controls.called('step'), {
      within: limitIn(options, 'step'),
      look,
      expire: () => false,
    })
  }

  expire(node: Node, name: string): Promise<boolean> {
    const { world } = this.#controls.site
    const own = world.nodeNamed(this.#nodes.one(node, 'expire').id)
    checkSecondArgument('sim.expire', name, 'timer name')
    if (own.lastEnv?.host)
      throw new InputError('sim.expire', `${own.id} runs a program; use sim.nextTimer or sim.advance`)
    const call = this.#controls.called('expire')
    this.#controls.spelling.uses('timer', name, () => call)
    let value = false
    world.actFirst(() => {
      const timer = own.timers.get(name)
      value = timer?.armed === true
      if (value) world.timers.expire(own, timer!)
    })
    return this.#controls.waits.add(call, {
      within: 0,
      look: () => ({ value }),
      expire: () => value,
    })
  }

  until<T>(condition: () => T, options?: Within): Promise<Truthy<T>> {
    assertFunction('sim.until', condition, '() => node.up')
    let value: T
    let looks = 0
    const ask = (): unknown => {
      value = condition()
      // `exports?.charges` may wait for an array to exist, and returns the same array each time. `filter` returns a new array.
      if (!Array.isArray(value) || value.length > 0 || condition() !== value) return value
      this.#controls.site.monitors.ofStory.doubts.add(withCode('until-empty-array', call.placed(EMPTY_LIST)))
      return true
    }
    const look = (): { value: Truthy<T> } | undefined => {
      const { isTrue } = this.#controls.consult(() => call, ask)
      if (looks++ === 0) this.#controls.doubtText(call, value)
      return isTrue ? { value: value as Truthy<T> } : undefined
    }
    const call = this.#controls.called('until')
    return this.#wait(call, options, look, () => 'the condition did not come true', condition)
  }

  nextTimer(node: Node, given: Within & { readonly name?: string } = {}): Promise<void> {
    const { id } = this.#nodes.one(node, 'nextTimer')
    checkFields('nextTimer', given, { name: true, within: true })
    const { name, ...options } = given
    if (name !== undefined) checkText('sim.nextTimer.name', name, 'the name of a timer')
    const call = this.#controls.called('nextTimer')
    if (name !== undefined) this.#controls.spelling.uses('timer', name, () => call)
    const listener = (at: SimNode, expired = ''): void => {
      const counts = name === undefined ? !at.env?.host || OF_PROGRAM.test(expired) : name === expired
      if (at.id === id && counts) this.#onTimer.delete(listener)
    }
    const missing = (): string => {
      const set = [...this.#controls.site.world.nodeNamed(id).timers.values()].filter(({ armed }) => armed)
      const others = set.map((timer) => timer.name).join(', ') || 'none'
      return `no timer ${name === undefined ? '' : `"${name}" `}of ${id} (set: ${others}) expired`
    }
    this.#onTimer.add(listener)
    return this.#wait(
      call,
      options,
      () => (this.#onTimer.has(listener) ? undefined : { value: undefined }),
      missing,
    )
  }

  request(client: Node, input: unknown, options: Addressed = {}): Answer {
    if ('within' in Object(options))
      throw new InputError('sim.request.within', 'sim.request does not wait; use sim.ask to wait')
    checkFields('request', options, { server: true })
    return this.#send(this.#controls.called('request'), client, input, options)
  }

  operate(node: Node, command: string, given?: unknown): void {
    const { id, up, process } = this.#nodes.one(node, 'operate') as NodeView<Process>
    checkSecondArgument('sim.operate', command, 'command name')
    const needsProcess = this.#controls.site.orchestrator?.handles({ node: id, command }) !== true
    if (needsProcess && !up)
      throw new Prevented(`sim.operate cannot give "${command}" to ${id}, which is down`)
    if (needsProcess && typeof process?.operate !== 'function')
      throw new InputError('sim.operate', `the process of ${id} has no method operate(command, given)`)
    this.#inject('operate', at(this.now).fault('operate', { node: id, command, given }))
  }

  ask(client: Node, input: unknown, given: Within & Addressed = {}): Promise<any> {
    checkFields('ask', given, { within: true, server: true })
    const { server: _, ...options } = given
    const call = this.#controls.called('ask')
    const answer = this.#send(call, client, input, given)
    const request = (): string => `the request ${shown(input)} of ${this.#nodes.one(client, 'ask').id}`
    const look = (): { value: unknown } | undefined => {
      if (answer.outcome === undefined) return undefined
      if (answer.outcome === 'ok') return { value: answer.output }
      const how = answer.outcome === 'fail' ? 'failed' : 'ended with an unknown outcome'
      throw call.error(
        `${request()} ${how}: ${typeof answer.output === 'string' ? answer.output : shown(answer.output)}`,
      )
    }
    return this.#wait(call, options, look, () => `${request()} did not end`)
  }

  crash(node: Node): Lasting {
    return this.#inject('crash', at(this.now).crash(this.#nodes.one(node, 'crash').id))
  }

  pause(node: Node): Lasting {
    return this.#inject('pause', at(this.now).pause(this.#nodes.one(node, 'pause').id))
  }

  restart(node: Node): void {
    this.#controls.called('restart')
    this.#controls.faults.restart(this.#nodes.one(node, 'restart').id)
  }

  isolate(...nodes: readonly Node[]): Lasting {
    const ids = this.#nodes.ids(nodes, 'isolate')
    const others = this.servers.map(({ id }) => id).filter((id) => !ids.includes(id))
    if (others.length === 0)
      throw new InputError(
        'sim.isolate',
        'no other server is left. To cut off clients, use sim.partition(sim.servers, sim.clients)',
      )
    return this.#inject('isolate', at(this.now).partition(ids, others))
  }

  partition(...groups: readonly (readonly Node[])[]): Lasting {
    if (groups.length < 2)
      throw new InputError(
        'sim.partition',
        `at least two arrays of nodes are required, but got ${groups.length}`,
      )
    return this.#inject(
      'partition',
      at(this.now).partition(...groups.map((group) => this.#nodes.ids(group, 'partition'))),
    )
  }

  inject(kind: FaultKind | FaultDefinition, fields: object): Lasting {
    if (typeof fields !== 'object' || fields === null)
      throw new InputError(
        'sim.inject',
        invalidValue('the second argument', "an object with the fault's fields", fields).message,
      )
    const { node } = fields as { readonly node?: Node }
    const named = node === undefined ? fields : { ...fields, node: this.#nodes.one(node, 'inject').id }
    for (const time of ['at', 'until'])
      if (time in fields)
        throw new InputError(
          `sim.inject.${time}`,
          'remove this field. The fault begins now, and lasts until you call end() on the return value',
        )
    return this.#inject('inject', at(this.now).fault(kind as FaultKind, named))
  }

  heal(): void {
    this.#controls.called('heal')
    this.#controls.faults.end((fault) => fault === undefined || !('node' in fault))
  }

  messages(filter: MessageFilter = {}): SimMessage[] {
    // Conditions call this after every event, so its line is recorded only on demand.
    return this.#controls.messages.list(
      matcherOf(this.#controls, filter, 'messages', () => new Call('messages')),
    )
  }

  hold(filter: MessageFilter = {}): Lasting {
    return this.#addRule('hold', filter)
  }

  loseAll(filter: MessageFilter = {}): Lasting {
    return this.#addRule('loseAll', filter)
  }

  deliver(message: MessageFilter, options?: Within): Promise<SimMessage> {
    return this.#take('deliver', message, options)
  }

  lose(message: MessageFilter, options?: Within): Promise<SimMessage> {
    return this.#take('lose', message, options)
  }

  #take(action: 'deliver' | 'lose', filter: MessageFilter, options: Within | undefined): Promise<SimMessage> {
    const { messages } = this.#controls
    const call = this.#controls.called(action)
    const matches = matcherOf(this.#controls, filter, action, () => call)
    let value: SimMessage | undefined
    const look = (): { value: SimMessage } | undefined => {
      if (value !== undefined) return { value }
      value = messages.list(matches).at(0)
      if (value !== undefined) messages.take(value, action)
      else if (messages.isMessage(filter))
        throw call.error(`${nameOf(filter)} is no longer under way. sim.hold() keeps messages from arriving`)
      return undefined
    }
    return this.#wait(call, options, look, () => 'no such message was under way')
  }

  #addRule(action: 'hold' | 'loseAll', filter: MessageFilter): Lasting {
    const { messages, faults, rules } = this.#controls
    const call = this.#controls.called(action)
    const rule = {
      action,
      matches: matcherOf(this.#controls, filter, action, () => call),
      applied: () => void rules.set(call, true),
    }
    if (typeof filter !== 'function' && !messages.isMessage(filter) && Object.keys(filter).length > 0)
      rules.set(call, false)
    return this.#lasting(faults.keep(messages.add(rule)))
  }

  #inject(method: string, fault: Written): Lasting {
    this.#controls.called(method)
    return this.#lasting(this.#controls.faults.inject(fault, `sim.${method}`))
  }

  #lasting(end: () => void): Lasting {
    return {
      end: () => {
        this.#controls.called('end')
        end()
      },
    }
  }

  #send({ method }: Call, node: Node, input: unknown, options: Addressed): Answer {
    const { drivers } = this.#controls.site
    if (drivers.size === 0)
      throw new InputError(`sim.${method}`, 'the scenario has no clients; add some, such as callers(…)')
    const client = this.#nodes.one(node, method, 'client').id
    const server =
      'server' in options ? this.#nodes.one(options.server!, `${method}.server`, 'server').id : undefined
    if (server !== undefined && !drivers.get(client)!.choosesServers)
      throw new InputError(
        `sim.${method}.server`,
        `${client} chooses its servers itself. Only clients of callers(names, …) can be sent to one`,
      )
    // Reject an input that is not plain data now, while the call's source location is known.
    seal(input)
    const answer: Answer = { outcome: undefined, output: undefined }
    const id = ++this.#requests
    for (const driver of drivers.values()) driver.idsOfStory = id
    drivers.get(client)!.ask({
      id,
      client,
      at: this.now,
      input: handedOver(input),
      ...(server !== undefined && { server }),
      ended: (outcome, output) => Object.assign(answer, { outcome, output }),
    })
    return answer
  }

  #wait<T>(
    call: Call,
    options: Within | undefined,
    look: () => { value: T } | undefined,
    missing: () => string,
    condition?: () => unknown,
  ): Promise<T> {
    const within = limitIn(options, call.method)
    const expire = (): never => {
      const kinds = [...new Set(this.messages().map(nameOf))]
      const underWay =
        kinds.length === 0
          ? []
          : [`under way: ${kinds.slice(0, 4).join(', ')}${kinds.length > 4 ? ' …' : ''}`]
      const states = stateLines(this.#controls.site.world.nodes, String(condition))
      throw call.error([`${missing()} within ${within} ms`, ...states, ...underWay].join('\n  '))
    }
    return this.#controls.waits.add(call, { within, look, expire })
  }
}

const nameOf = ({ type, kind, from, to }: SimMessage): string => `${type || kind} from ${from} to ${to}`
