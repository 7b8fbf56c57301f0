/** The states that a campaign must reach, so that it has tested each extension that its options switch on. */
import type { MessageView, Sometimes } from 'seedbed'
import { optionGoal, whenNoted } from '../../common/implied-checks.js'
import { CHANGE_GOAL } from '../../replicated-log/implied-checks.js'
import type { RaftMessage } from '../messages.js'
import type { RaftSettings } from '../options.js'
import { createReadTest } from './reads.js'

const READ_ADVICE = 'Add reads to the workload, and isRead to the state machine'

export function listOptionGoals(settings: RaftSettings): Sometimes[] {
  const { membership, snapshotThreshold, reads, followerReads, sessionTimeout, stateMachine } = settings
  const goals: [isOn: boolean, goal: Sometimes][] = [
    [membership !== 'fixed', CHANGE_GOAL],
    [
      snapshotThreshold > 0,
      optionGoal(
        'a snapshot taken',
        'Lower snapshotThreshold, or add operations',
        whenNoted('snapshot-taken'),
      ),
    ],
    [
      reads !== 'log',
      optionGoal('a read that bypasses the log', READ_ADVICE, () => ({
        end({ history }) {
          const isRead = createReadTest(stateMachine)
          return history.some(({ input, outcome }) => outcome === 'ok' && isRead(input))
        },
      })),
    ],
    [
      followerReads,
      optionGoal('a read at a follower', READ_ADVICE, () => ({
        sent: ({ body }: MessageView<RaftMessage | undefined>) => body?.type === 'readIndexReply',
      })),
    ],
    [
      sessionTimeout > 0 && sessionTimeout < Infinity,
      optionGoal(
        'an expired session',
        'Lower sessionTimeout, or raise duration',
        whenNoted('session-expired'),
      ),
    ],
  ]
  return goals.flatMap(([isOn, goal]) => (isOn ? goal : []))
}
