import type { RacesProgress } from '../../races/result.js'
import { escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import { printNote } from '../../../tools/cli/output/print.js'
import { Progress } from '../../../tools/cli/output/progress.js'
import { supervision } from '../../../tools/cli/supervised/supervision.js'
import { readOverdueMs } from '../../../tools/cli/threads/watch.js'

const PHASES: Readonly<Record<RacesProgress['phase'], string>> = {
  starting: 'starting the service',
  requests: 'sending requests',
  races: 'racing',
  interruptions: 'interrupting',
  confirming: 'confirming',
}

/** The time between two lines in a log, ms. */
const LOG_EVERY = 10_000
/** The time for each remaining step, such as the confirmation of a finding, after Ctrl-C, ms. */
const GRACE = 20_000

export const stepOf = ({ phase, subject }: RacesProgress): string =>
  escapeUnprintable(`${PHASES[phase]} ${subject}`.trim()).slice(0, 200)

/** Shows the progress of a search, and tells the main thread which step it has to watch. */
export class ShownSearch {
  private readonly line = new Progress()
  private readonly patience = readOverdueMs()
  private loggedAt = performance.now()

  /** @param isHere - whether the step runs in this thread. Other threads are watched where they are started */
  show(state: RacesProgress, isHere: boolean): void {
    const { phase, done, total, subject, suspects } = state
    supervision?.begin({
      what: stepOf(state),
      ...(isHere && { patience: this.patience }),
      ...(suspects > 0 && { grace: GRACE }),
    })
    const count = total > 0 ? ` ${done}/${total}` : done > 0 ? ` ${done}` : ''
    const parts = [
      PHASES[phase] + count,
      suspects > 0 ? `${suspects} suspected` : '',
      escapeUnprintable(subject),
    ]
    const text = parts.filter(Boolean).join(' · ')
    this.line.show(() => text)
    if (process.stderr.isTTY || performance.now() - this.loggedAt < LOG_EVERY) return
    this.loggedAt = performance.now()
    printNote(text)
  }

  end(): void {
    supervision?.begin(null)
    this.line.clear()
  }
}
