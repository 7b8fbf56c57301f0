import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { Exit } from '../exit-code.js'
import { supervision } from './supervision.js'
import { concealMessage, concealSecrets } from '../../../runs/secrets/conceal.js'

type WriteCallback = (error?: Error | null) => void

/**
 * Makes the output streams of this thread write directly to the terminal, file or pipe. Otherwise the main thread would get the text only when
 * this thread is idle, and the output of a run that loops forever would never appear.
 */
export function makeOutputSynchronous(columns: number | undefined): void {
  for (const [fd, stream] of [process.stdout, process.stderr].entries())
    Object.assign(stream, {
      isTTY: isatty(fd + 1),
      columns,
      _writev: null,
      _write(chunk: string | Uint8Array, encoding: BufferEncoding, done: WriteCallback) {
        try {
          writeAllBytes(fd + 1, typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)
          done()
        } catch (error) {
          done(error as Error)
        }
      },
    })
}

/** Removes secrets from all that is printed, also by scenarios and their programs. */
export function filterOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    const filtered = stream === process.stdout ? concealSecrets : concealMessage
    const write = stream.write.bind(stream) as (...all: unknown[]) => boolean
    stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
      const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()
      const shown = filtered(text)
      return write(shown === text ? chunk : shown, ...rest)
    }
  }
}

const RETRY_MS = 5

/** Writes all bytes, also to a pipe that is full at the moment. */
export function writeAllBytes(fd: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(fd, bytes, at)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS)
    }
  }
}

let outputErrorMessage: string | undefined

/**
 * Handles write errors on stdout and stderr, so that files are still written and the exit code is still set. If a reader such
 * as `head` closes the pipe, the command stops as after Ctrl-C.
 */
export function handleOutputErrors(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (outputErrorMessage !== undefined) return
      outputErrorMessage = error.code === 'EPIPE' ? '' : error.message
      if (outputErrorMessage === '') supervision?.interrupt()
      else if (stream === process.stdout)
        process.stderr.write(`seedbed: the output cannot be written: ${outputErrorMessage}\n`)
    })
  }
}

/** Replaces `Exit.passed` by `Exit.badInput` if the output could not be written. */
export async function adjustExitForOutputErrors(exit: Exit): Promise<Exit> {
  // Streams report write errors asynchronously.
  await new Promise((resolve) => setImmediate(resolve))
  return outputErrorMessage && exit === Exit.passed ? Exit.badInput : exit
}
