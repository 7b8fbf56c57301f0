import { clearLine, cursorTo } from 'node:readline'

const REFRESH_INTERVAL_MS = 100

/** A progress line on stderr. It is shown only on a terminal. */
export class Progress {
  private readonly stream = process.stderr
  private last = 0

  /** @param line - returns the text. Called only when the line is updated */
  show(line: () => string): void {
    if (!this.stream.isTTY) return
    const now = performance.now()
    if (now - this.last < REFRESH_INTERVAL_MS) return
    this.last = now
    this.clear()
    this.stream.write(line().slice(0, this.stream.columns - 1))
  }

  /** Removes the line. Call this before anything else is printed. */
  clear(): void {
    if (!this.stream.isTTY) return
    cursorTo(this.stream, 0)
    clearLine(this.stream, 0)
  }
}
