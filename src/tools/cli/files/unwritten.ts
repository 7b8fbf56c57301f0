import { InputError } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { toOneLine, sanitizeText } from '../../report/text/safe-text.js'

/** The reasons why files could not be written, by option. */
const writeErrorsByOption = new Map<string, string[]>()

/**
 * Writes a file with results. If that fails, the results are still printed, and the reason is reported at the end of the command.
 *
 * @param option - the option that requested the file, such as `--report`
 * @returns whether the file was written
 */
export function tryWrite(option: string, path: string, write: () => void): boolean {
  try {
    write()
    return true
  } catch (error) {
    recordWriteError(option, path, error)
    return false
  }
}

/** Does the same as `tryWrite` for asynchronous work. */
export async function tryWriteAsync(
  option: string,
  path: string,
  write: () => Promise<void>,
): Promise<boolean> {
  try {
    await write()
    return true
  } catch (error) {
    recordWriteError(option, path, error)
    return false
  }
}

function recordWriteError(option: string, path: string, error: unknown): void {
  const reason = error instanceof Error ? error.message : String(error)
  writeErrorsByOption.set(option, [
    ...(writeErrorsByOption.get(option) ?? []),
    `${path} cannot be written: ${reason}`,
  ])
}

/** Prints the recorded write errors on stderr. If there are any, `Exit.passed` becomes `Exit.badInput`; other exit codes are unchanged. */
export function reportWriteErrors(exit: Exit): Exit {
  for (const [option, [first, ...others]] of writeErrorsByOption) {
    const more = others.length === 0 ? '' : `; ${others.length} more cannot be written either`
    process.stderr.write(
      `seedbed: ${sanitizeText(toOneLine(new InputError(option, first + more).message))}\n`,
    )
  }
  return writeErrorsByOption.size > 0 && exit === Exit.passed ? Exit.badInput : exit
}
