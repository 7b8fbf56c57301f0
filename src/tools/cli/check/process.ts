/** The entry point of the child process that `checkInChildProcess` starts. It reads the history from stdin. */
import { isInputError } from '../../files/bad-input.js'
import { selectHistoryChecker, checkHistoryFile } from './check-files.js'
import type { CheckArguments, RejectedHistory } from './judged.js'
import { STDIN } from './read-history-file.js'

// Exit if the parent is killed before the result is sent.
process.on('disconnect', () => process.exit())

const [source, options] = JSON.parse(process.argv[2]) as [string, CheckArguments]
const result = await checkHistoryFile(selectHistoryChecker(options), STDIN, options, source).catch(
  (error: unknown): RejectedHistory => {
    if (!isInputError(error)) throw error
    return { verdict: 'error', error: error.message }
  },
)
process.send!(result, () => process.exit())
