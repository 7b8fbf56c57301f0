import type { Env, Mutant } from 'seedbed'
import { TccCoordinator } from '../coordinator.js'
import type { Decision, TccMessage, TccTransaction } from '../messages.js'
import type { TccSettings } from '../options.js'
import { mutant } from './define.js'
import { TccClient, tccClient } from '../client.js'

export const decisionNotLogged = mutant(
  {
    name: 'tcc-decision-not-logged',
    summary:
      'the coordinator sends its decision before it is on disk: after a crash it cancels a transaction that is partly confirmed',
    source: 'Pardon & Pautasso, "Atomic Distributed Transactions: a RESTful Design" (2014), §4, recovery',
    caughtBy: 'branches-agree',
    difficulty: 'd1',
  },
  {
    coordinator: class extends TccCoordinator {
      protected override decide(transaction: TccTransaction, decision: Decision): void {
        transaction.decision = decision
      }
    },
  },
)

export const unknownNotCancelled = mutant(
  {
    name: 'tcc-unknown-not-cancelled',
    summary: 'the coordinator cancels only the branches that have answered the Try',
    source: 'Pardon & Pautasso (2014): a Try without an answer may have been carried out',
    caughtBy: 'no-orphan-reservation',
    difficulty: 'd1',
  },
  {
    coordinator: class extends TccCoordinator {
      private readonly answered = new Map<string, Set<number>>()

      protected override async tryBranch(transaction: TccTransaction, branch: number): Promise<void> {
        await super.tryBranch(transaction, branch)
        const known = this.answered.get(transaction.id) ?? new Set<number>()
        this.answered.set(transaction.id, known.add(branch))
      }

      protected override branchesToTell(transaction: TccTransaction): readonly number[] {
        const known = this.answered.get(transaction.id)
        if (transaction.decision === 'confirm' || known === undefined)
          return super.branchesToTell(transaction)
        return [...known]
      }
    },
  },
)

export const retriesRunOut = mutant(
  {
    name: 'tcc-retries-run-out',
    summary: 'the coordinator gives up phase 2 after three attempts',
    source:
      'Seata parameters server.maxCommitRetryTimeout and server.maxRollbackRetryTimeout: why they default to -1',
    caughtBy: 'no-orphan-reservation',
    difficulty: 'd1',
  },
  {
    coordinator: class extends TccCoordinator {
      protected override async insist(transaction: TccTransaction, branch: number): Promise<void> {
        const { callTimeout, retry } = this.settings
        for (let attempt = 1; attempt <= 3; attempt++) {
          const done = await this.ask(transaction.decision!, transaction, branch, callTimeout).then(
            (reply) => reply.done,
            () => false,
          )
          if (done) return
          await this.env.sleep(retry)
        }
      }
    },
  },
)

export const undecidedForgotten = mutant(
  {
    name: 'tcc-undecided-forgotten',
    summary: 'after a crash the coordinator completes decided transactions but forgets undecided ones',
    source: 'Pardon & Pautasso (2014), §4: recovery cancels what was not confirmed',
    caughtBy: 'no-orphan-reservation',
    difficulty: 'd2',
  },
  {
    coordinator: class extends TccCoordinator {
      protected override recover(transactions: readonly TccTransaction[]): Promise<void> {
        return super.recover(transactions.filter(({ decision }) => decision !== null))
      }
    },
  },
)

export const silenceIsConsent = mutant(
  {
    name: 'tcc-silence-is-consent',
    summary: 'a Try without an answer in time counts as successful',
    source: 'Pardon & Pautasso (2014), §3: only what was reserved can be confirmed',
    caughtBy: 'confirmed-only-if-tried',
    difficulty: 'd1',
  },
  {
    coordinator: class extends TccCoordinator {
      protected override async tryBranch(transaction: TccTransaction, branch: number): Promise<void> {
        await Promise.race([
          super.tryBranch(transaction, branch),
          this.env.sleep(this.settings.tryTimeout / 2),
        ])
      }
    },
  },
)

export const endsWithoutAnswer = mutant(
  {
    name: 'tcc-ends-without-answer',
    summary: 'the coordinator sends each Confirm and Cancel once, and then treats the transaction as ended',
    source:
      'P. Helland, "Life beyond Distributed Transactions" (CIDR 2007): at-least-once delivery needs retries',
    caughtBy: 'no-orphan-reservation',
    difficulty: 'd1',
  },
  {
    coordinator: class extends TccCoordinator {
      protected override async insist(transaction: TccTransaction, branch: number): Promise<void> {
        this.ask(transaction.decision!, transaction, branch, this.settings.callTimeout).catch(() => undefined)
      }
    },
  },
)

export const impatient = mutant(
  {
    name: 'tcc-impatient',
    summary: 'the timeout of a Try is shorter than a round trip: no journey is ever booked',
    source:
      'M. Nygard, "Release It!" (2nd ed. 2018), ch. 5, Timeouts: one that is too short turns success into failure',
    caughtBy: 'cancelled-only-for-cause',
    difficulty: 'd0',
  },
  {
    coordinator: class extends TccCoordinator {
      constructor(env: Env<TccMessage>, settings: TccSettings) {
        super(env, { ...settings, tryTimeout: 1 })
      }
    },
  },
)

export const newNameEachTime: Mutant = {
  name: 'tcc-new-name-each-time',
  family: 'tcc',
  scenario: 'tcc-bookings',
  summary: 'a client that gets no answer retries with a new transaction ID: the journey is booked twice',
  source: 'cadence-workflow/cadence#77: starting the same workflow again must not start a second one',
  caughtBy: 'booked-as-asked',
  difficulty: 'd1',
  client: tccClient.with(
    class extends TccClient {
      protected override nameOf(id: number, attempt: number): string {
        return `${super.nameOf(id, attempt)}.${attempt}`
      }
    },
  ),
}
