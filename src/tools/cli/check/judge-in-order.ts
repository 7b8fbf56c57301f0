import { HistoryFormatError, type Operation } from 'seedbed/history'
import { InputError } from '../../../engine/input/index.js'
import { type HistoryResult, addNote } from './judged.js'
import type { HistoryFile } from './read-history-file.js'

const RENUMBERED_LINES_NOTE =
  'Numbers of lines below and after the file name count the events in the order of time.'

/**
 * Checks a history in line order, in timestamp order, or both, and adds a note if the two orders disagree.
 *
 * @param order - the option `--order`
 * @throws InputError if the times are needed and cannot order the events
 */
export function checkInEventOrder(
  judge: (history: readonly Operation[]) => HistoryResult,
  { history, timeConflict, ordered }: HistoryFile,
  source: string,
  order: string | undefined,
): HistoryResult {
  const judgeBy = (asked?: 'time'): HistoryResult => {
    try {
      return judge(ordered(asked))
    } catch (error) {
      if (error instanceof HistoryFormatError) throw new InputError(source, error.message, '')
      // An invalid operation throws in every order. Check again in line order, so that the error has the right line number.
      judge(history)
      throw error
    }
  }
  if (order === 'time') {
    const judged = judgeBy('time')
    return judged.verdict === 'ok' ? judged : addNote(judged, source, RENUMBERED_LINES_NOTE)
  }
  if (order === 'lines' || timeConflict === undefined) return judge(history)
  const conflict = `The time in line ${timeConflict.line} is before that in line ${timeConflict.earlierLine}.`
  const otherClocks = 'If the times come from clocks that differ, add --order lines.'
  if (timeConflict.isJoined) {
    const judged = judgeBy()
    const note = `${conflict} The lines cannot be in the order of the events, so the history was ordered by its timestamps. ${otherClocks}`
    return addNote(judged, source, judged.verdict === 'ok' ? note : `${note} ${RENUMBERED_LINES_NOTE}`)
  }
  const byLines = judge(history)
  if (byLines.verdict === 'violation') {
    const note = `${conflict} By its times the history is ok. If it joins several logs, add --order time.`
    return judgeBy('time').verdict === 'ok' ? addNote(byLines, source, note) : byLines
  }
  const byBoth = judgeBy()
  if (byBoth.verdict === byLines.verdict) return byLines
  const note = `${conflict} By its lines alone the history is ${byLines.verdict}. For this verdict, each completion was moved before the invocations with later times. ${otherClocks}`
  return addNote(byBoth, source, note)
}
