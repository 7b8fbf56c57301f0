/** The entry point of the child process that `judgeApart` starts. It reads the history from stdin. */
import { isInputError } from '../../files/bad-input.js'
import { chooseJudge, judgeFile } from './check-files.js'
import type { CheckArguments, Refused } from './judged.js'
import { STDIN } from './read-history-file.js'

// Exit if the parent is killed before the result is sent.
process.on('disconnect', () => process.exit())

const [source, options] = JSON.parse(process.argv[2]) as [string, CheckArguments]
const answer = await judgeFile(chooseJudge(options), STDIN, options, source).catch(
  (error: unknown): Refused => {
    if (!isInputError(error)) throw error
    return { verdict: 'error', error: error.message }
  },
)
process.send!(answer, () => process.exit())
