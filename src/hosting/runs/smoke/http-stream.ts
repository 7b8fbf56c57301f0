/** The longest head of a message that is read, in bytes. Node's servers accept 16 KiB. */
const LONGEST = 65_536

/** Finds the heads of HTTP messages in one direction of a connection, whose bytes arrive in arbitrary pieces. */
export class HttpStream {
  private buffer = ''
  /** The number of bytes of a body or chunk that have not arrived yet. Infinity if no further message can follow. */
  private skipped = 0
  /** The number of those bytes that belong to the body. */
  private content = 0
  private isChunked = false

  /**
   * @param first - the beginning of a message
   * @param onHead - receives the first line and the whole head of each message, and returns whether a body may follow
   * @param onBody - receives the pieces of the bodies of answers
   */
  constructor(
    private readonly first: RegExp,
    private readonly onHead: (line: string, head: string) => boolean,
    private readonly onBody?: (piece: string) => void,
  ) {}

  read(data: string): void {
    let rest = this.buffer + data
    this.buffer = ''
    while (rest.length > this.skipped) {
      this.body(rest)
      rest = rest.slice(this.skipped)
      this.skipped = 0
      const separator = this.isChunked ? '\r\n' : '\r\n\r\n'
      const end = rest.indexOf(separator)
      if (end === -1) {
        if (rest.length > LONGEST) this.stop()
        else this.buffer = rest
        return
      }
      if (this.isChunked) this.chunk(rest.slice(0, end))
      else this.head(rest.slice(0, end))
      rest = rest.slice(end + separator.length)
    }
    this.body(rest)
    this.skipped -= rest.length
  }

  /** Ignores all further bytes, because they belong to another protocol. */
  stop(): void {
    this.skipped = Infinity
  }

  private body(data: string): void {
    const size = Math.min(this.content, data.length)
    this.content -= size
    if (size > 0) this.onBody?.(data.slice(0, size))
  }

  private head(head: string): void {
    const [line] = head.split('\r\n', 1)
    if (!this.first.test(line)) return this.stop()
    if (!this.onHead(line, head)) return
    this.isChunked = /\r\ntransfer-encoding:[^\r]*chunked/i.test(head)
    if (this.isChunked) return
    // An error without a length ends with its connection.
    const unstated = /^HTTP\S+ 5/.test(line) ? Infinity : 0
    this.skipped = this.content = Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1] ?? unstated)
  }

  /** Reads a line of a chunked body: the size of a chunk, a trailer, or the empty line at the end. */
  private chunk(line: string): void {
    const size = /^[\da-f]+(;|$)/i.test(line) ? Number.parseInt(line, 16) : 0
    if (size > 0) this.skipped = size + 2
    this.content = size
    this.isChunked = line !== ''
  }
}
