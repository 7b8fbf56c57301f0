import type { Micros } from '../kernel/index.js'
import { damaged } from '../kernel/seal.js'
import { toMicros } from '../kernel/time.js'
import { getMessageLabel } from '../kernel/label.js'
import { type Condition, matchType, type PacketRule } from './condition.js'
import type { NetworkLink } from './link.js'
import { getCachedSampler } from './sampler.js'

/** Estimates the size of a message in bytes: 8 for a number, 1 for a character, and 2 for the framing of a field. */
function estimateMessageSize(value: unknown): number {
  if (typeof value === 'string') return value.length + 2
  if (typeof value === 'object' && value !== null) {
    let size = 2
    for (const key in value) size += 2 + estimateMessageSize((value as Record<string, unknown>)[key])
    return size
  }
  return typeof value === 'boolean' ? 1 : 8
}

const MAX_REPLAYABLE_MESSAGES = 16

interface DuplicateMessage {
  readonly message: unknown
  readonly delay: Micros
  /** The link fault that duplicated or replayed the message. */
  readonly condition: Condition
}

/** Decides whether one message on an impaired link is lost, delayed, duplicated or damaged. All decisions are made when it is sent. */
export class MessageOutcome {
  message: unknown
  delay: Micros
  /** The reason why the message is lost, or null. */
  lost: string | null = null
  /** The link fault, such as `clog`, that holds the message back; null if none does. */
  heldBy: Condition | null = null
  /** Whether later messages may overtake this one, even on FIFO links. */
  overtaken = false
  /**
   * The extra messages created by `duplicate` and `replay` faults. If a fault drops or holds the original, it does the same to these.
   */
  copies: DuplicateMessage[] = []
  private label: string | undefined

  constructor(
    private readonly link: NetworkLink,
    message: unknown,
    private readonly now: Micros,
    latency: Micros,
    private readonly checksums: boolean,
  ) {
    this.message = message
    this.delay = latency
    let ruled = false
    if (link.loses(now)) this.lost = 'lost'
    for (const condition of this.lost === null ? link.conditions : []) {
      if (condition.trouble.kind === 'rule') ruled = ruled || this.follow(condition, condition.trouble.rule)
      else this.applyCondition(condition)
      if (this.lost !== null) break
    }
    if (this.lost !== null) {
      this.heldBy = null
      this.copies = []
    }
    for (const { condition } of this.copies) condition.touched++
  }

  private applyCondition(condition: Condition): void {
    const { link } = this
    const { trouble } = condition
    switch (trouble.kind) {
      case 'cut':
        return this.lose(condition, 'cut off')
      case 'loss':
        if (this.hasType(condition, trouble.type) && link.draw('loss') < trouble.rate)
          this.lose(condition, 'lost')
        return
      case 'corrupt':
        return this.corrupt(condition, trouble.rate)
      case 'duplicate':
        if (link.draw('duplicate') < trouble.rate) {
          const delay = link.sampler(link.draw('duplicate-latency'))
          this.copies.push({ message: this.message, delay, condition })
        }
        return
      case 'reorder':
        if (this.hasType(condition, trouble.type) && link.draw('reorder') < trouble.rate) {
          condition.touched++
          this.overtaken = true
          this.delay += toMicros(trouble.by * link.draw('reorder-delay'))
        }
        return
      case 'latency':
        condition.touched++
        this.delay += getCachedSampler(trouble.extra)(link.draw('extra-latency'))
        return
      case 'bandwidth':
        return this.queue(condition, trouble.bytesPerSecond)
      case 'clog':
        condition.touched++
        this.heldBy = condition
        return
      case 'replay':
        return this.replay(condition, trouble.rate)
      case 'equivocate':
        if (link.draw('equivocate') < trouble.rate) {
          condition.touched++
          this.message = damaged(this.message, link.draw('equivocate-where'))
        }
        return
    }
  }

  private hasType(condition: Condition, type: string | undefined): boolean {
    return type === undefined || matchType(condition, type, (this.label ??= getMessageLabel(this.message)))
  }

  private lose(condition: Condition, reason: string): void {
    condition.touched++
    this.lost = reason
  }

  private corrupt(condition: Condition, rate: number): void {
    const { link } = this
    if (link.draw('corrupt') >= rate) return
    if (this.checksums) return this.lose(condition, 'damaged, and discarded by its checksum')
    condition.touched++
    this.message = damaged(this.message, link.draw('corrupt-where'))
  }

  private queue(condition: Condition, bytesPerSecond: number): void {
    const { link, now } = this
    const begin = Math.max(now, link.lineFree)
    link.lineFree = begin + toMicros((estimateMessageSize(this.message) / bytesPerSecond) * 1000)
    this.delay += link.lineFree - now
    condition.touched++
  }

  private replay(condition: Condition, rate: number): void {
    const { link } = this
    if (link.recent.length > 0 && link.draw('replay') < rate) {
      const message = link.recent[Math.floor(link.draw('replay-which') * link.recent.length)]
      this.copies.push({ message, delay: this.delay, condition })
    }
    link.recent.push(this.message)
    if (link.recent.length > MAX_REPLAYABLE_MESSAGES) link.recent.shift()
  }

  /** Applies a packet rule. Returns whether it matched, so that later rules are skipped. */
  private follow(condition: Condition, rule: PacketRule): boolean {
    const { link } = this
    if ((rule.from ?? link.from) !== link.from || (rule.to ?? link.to) !== link.to) return false
    const type = (this.message as { readonly type?: unknown } | null)?.type
    if (rule.type !== undefined && !matchType(condition, rule.type, type)) return false
    condition.matched = (condition.matched ?? 0) + 1
    if (rule.nth !== undefined && condition.matched !== rule.nth) return false
    condition.touched++
    if (rule.action === 'drop') this.lost = 'dropped by a rule'
    else if (rule.action === 'hold') this.heldBy = condition
    else if (rule.action === 'delay') this.delay += toMicros(rule.ms ?? 0)
    return true
  }
}
