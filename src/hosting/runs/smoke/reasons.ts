/** The number of bytes of a body that are read. Error pages begin with a long head. */
export const READ = 4096
/** The longest text of a reason, in characters. */
const LONGEST = 200

/** Returns the beginning of a body as one line. Of an HTML page it returns the visible text, and of a stack trace the message. */
export function reasonOf(bytes: string): string {
  const text = fromUtf8(bytes)
  const visible = /^\s*<(!doctype html|html)/i.test(text) ? textOfPage(text) : text
  const [message] = visible.split(/(?:\n|\\n) {4}at /, 1)
  const characters = Array.from(message.replace(/\s+/g, ' ').trim())
  return characters.length > LONGEST ? `${characters.slice(0, LONGEST - 1).join('')}…` : characters.join('')
}

/** Decodes bytes. Those that are not UTF-8 become U+FFFD. */
function fromUtf8(bytes: string): string {
  return bytes.replace(/[\xC0-\xFF][\x80-\xBF]*|[\x80-\xBF]/g, (character) => {
    try {
      return decodeURIComponent(character.replace(/./gs, (byte) => `%${byte.charCodeAt(0).toString(16)}`))
    } catch {
      return '\uFFFD'
    }
  })
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&nbsp;': ' ',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&#39;': "'",
  '&amp;': '&',
}

function textOfPage(page: string): string {
  return page
    .replace(/<(head|style|script)\b.*?(<\/\1>|$)/gis, '')
    .replace(/<br>/gi, '\n')
    .replace(/<[^<>]*>/g, ' ')
    .replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity)
}
