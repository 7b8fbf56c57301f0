/** The same warning is repeated only after this time, ms. At most so many different ones are given in it. */
const [QUIET, MAX_WARNINGS] = [30_000, 30]

/** Returns a function that logs warnings without flooding the log. */
export function warningsTo(log: (text: string) => void): (text: string) => void {
  const texts = new Set<string>()
  let since = 0
  return (text) => {
    if (performance.now() - since >= QUIET) {
      since = performance.now()
      texts.clear()
    }
    if (texts.has(text) || texts.size >= MAX_WARNINGS) return
    texts.add(text)
    log(text)
  }
}
