/** Compares the JSON messages of programs. It rewrites numbered and wrapped ones, so that their kind and differing fields survive truncation. */
import type { DecodedMessage } from '../../../engine/trace/message-format.js'
import { isRecord } from '../../../tools/report/causes/changes.js'
import {
  decodeContent,
  isNameless,
  isNumbered,
  openEnvelope,
} from '../../../tools/report/causes/envelopes.js'
import { type AddressedContent, MessageFields } from '../../../tools/report/causes/message-fields.js'
import type { DecodedChunk } from '../../../tools/report/trace-reader.js'
import { formatPlain } from '../../../tools/report/values.js'
import { formatFrame } from './frames.js'

/** Matches what precedes the data in the text of an HTTP or WebSocket message. */
const HEAD =
  /^(?:[A-Z]+ \S+|WebSocket (?:text|binary)|more of the body|end of the body)(?: \(the body continues\))? (?=[{[])/
/** A name within this many characters of the data is visible in any label. */
const VISIBLE_LENGTH = 24
const LONGEST_TEXT = 1_000

interface Opened extends AddressedContent {
  readonly head: string
}

export class MessageTexts {
  private readonly fields = new MessageFields()
  /** The messages whose text is rewritten. `fields` compares only these. */
  private readonly opened = new Map<DecodedMessage, Opened>()
  /** All messages with a value. */
  private readonly bodies = new Map<DecodedMessage, Opened>()
  private readonly bodyFields = new MessageFields()
  private readonly chunks = new Map<string, DecodedChunk>()
  /** The results of the scenario's decoder, by their text. */
  private readonly decoded = new Map<string, unknown>()

  /** Returns the text of a value that the scenario's decoder has returned. */
  formatDecoded(value: unknown): string {
    const text = formatFrame(value)
    this.decoded.set(text, value)
    return text
  }

  add(message: DecodedMessage, from: string | undefined, to: string | undefined): void {
    const { text, body } = message
    const head = body?.head ?? HEAD.exec(text)?.[0]
    const value = body ? body.value : (this.decoded.get(text) ?? decodeContent(text.slice(head?.length)))
    if (typeof value !== 'object' || value === null) return
    const named = openEnvelope('message', value)
    const { name, content } = named
    this.bodies.set(message, { ...named, head: head ?? '' })
    this.bodyFields.add(named)
    if (head === undefined) return
    const isVisible = text.slice(head.length, head.length + VISIBLE_LENGTH + name.length).includes(name)
    if (isNameless(name) || (isVisible && !isNumbered(name))) return
    // Equal datagrams share one message, and may have different senders.
    const ends = this.opened.has(message) ? {} : { from, to }
    this.opened.set(message, { head, name, content, ...ends })
    this.fields.add({ name, content })
  }

  /** Records which messages a text describes, and returns the text. */
  addChunk(text: string, messages: readonly DecodedMessage[]): string {
    if (!this.chunks.has(text) && messages.some((one) => this.bodies.has(one)))
      this.chunks.set(text, {
        text: messages[0].text,
        body: this.bodies.get(messages[0]),
        others: messages.length - 1,
        fields: this.bodyFields,
      })
    return text
  }

  chunkOf(text: string): DecodedChunk | undefined {
    return this.chunks.get(text)
  }

  /** Returns the text of a message, such as `POST /raft type 5 {term: 2, cluster: a}`. Call it after all messages were added. */
  textOf(message: DecodedMessage): string {
    const opened = this.opened.get(message)
    if (opened === undefined) return message.text
    const used = this.fields.omitUnused(opened) ?? {}
    const differing = this.fields.omitConstant(opened)
    const isFlat = isRecord(used) && isRecord(differing) && Object.keys(differing).every((key) => key in used)
    const content = isFlat ? { ...differing, ...used } : used
    return `${opened.head}${opened.name} ${formatPlain(content, LONGEST_TEXT)}`
  }
}
