/** Parses a text as JSON. Returns any other text as it is. */
export function parseJsonOrString(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}
