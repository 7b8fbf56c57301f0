/** Rewrites the numbered and wrapped messages of programs, so that their kind and their differing fields survive truncation. */
import type { DecodedMessage } from '../../../engine/trace/message-format.js'
import { isRecord } from '../../../tools/report/causes/changes.js'
import {
  decodeContent,
  isNameless,
  isNumbered,
  openEnvelope,
} from '../../../tools/report/causes/envelopes.js'
import { type AddressedContent, MessageFields } from '../../../tools/report/causes/message-fields.js'
import { formatPlain } from '../../../tools/report/values.js'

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
  private readonly opened = new Map<DecodedMessage, Opened>()

  add(message: DecodedMessage, from: string | undefined, to: string | undefined): void {
    const { text, body } = message
    const head = body?.head ?? HEAD.exec(text)?.[0]
    if (head === undefined) return
    const { name, content } = openEnvelope(
      'message',
      body ? body.value : decodeContent(text.slice(head.length)),
    )
    const isVisible = text.slice(head.length, head.length + VISIBLE_LENGTH + name.length).includes(name)
    if (isNameless(name) || (isVisible && !isNumbered(name))) return
    // Equal datagrams share one message, and may have different senders.
    const ends = this.opened.has(message) ? {} : { from, to }
    this.opened.set(message, { head, name, content, ...ends })
    this.fields.add({ name, content })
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
