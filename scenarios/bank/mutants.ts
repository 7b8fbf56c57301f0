import type { Mutant } from 'seedbed'
import type { Prepared, Transaction } from 'seedbed/protocols/atomic-commit'
import { twoPhaseCommit, TwoPhaseCoordinator, TwoPhaseParticipant } from 'seedbed/protocols/two-phase-commit'
import type { TwoPhaseClasses } from '../../protocols/two-phase-commit/two-phase-commit.js'
import { Ledgers, type LedgerWork, openingOf } from './ledgers.js'

type Description = Omit<Mutant, 'family' | 'scenario' | 'server'>

/** Makes a mutant of the bank's servers, with a mistake in their ledgers or in a class of two-phase commit. */
function mutant(description: Description, mistaken: typeof Ledgers | TwoPhaseClasses): Mutant {
  const server =
    typeof mistaken === 'function'
      ? twoPhaseCommit.with({}, { resource: (node) => new mistaken(openingOf(node)) })
      : twoPhaseCommit.with(mistaken)
  return { ...description, family: 'bank', scenario: 'bank', server }
}

/** Mistakes of banks. @internal */
export const bankMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'bank-unlocks-early',
      summary: 'a branch releases its locks after voting: others read undecided data',
      source:
        'Bernstein, Hadzilacos & Goodman (1987), §3.2: strict two-phase locking holds locks until the outcome',
      caughtBy: 'strictly-serializable',
      difficulty: 'd0',
    },
    class extends Ledgers {
      override prepare(transaction: string): Prepared {
        const prepared = super.prepare(transaction)
        if (prepared.vote === 'yes') this.rollback(transaction)
        return prepared
      }
    },
  ),
  mutant(
    {
      name: 'bank-reads-without-locks',
      summary: 'reads take no locks: an audit sees half of a transfer',
      source: 'Berenson et al., "A Critique of ANSI SQL Isolation Levels" (SIGMOD 1995), A5A: read skew',
      caughtBy: 'money-conserved',
      difficulty: 'd0',
    },
    class extends Ledgers {
      protected override toLock(work: LedgerWork): string[] {
        return super.toLock({ ...work, read: [], study: [] })
      }
    },
  ),
  mutant(
    {
      name: 'bank-settles-twice',
      summary: 'a settlement does not check that the item is still open: two clerks settle it',
      source:
        'Kung & Robinson, "On Optimistic Methods for Concurrency Control" (1981): validation before writing',
      caughtBy: 'settled-once',
      difficulty: 'd0',
    },
    class extends Ledgers {
      protected override asExpected(): boolean {
        return true
      }
    },
  ),
  mutant(
    {
      name: 'bank-overdraws',
      summary: 'a branch checks the balance at the start but not when it posts: accounts go below zero',
      source: 'Warszawski & Bailis, "ACIDRain" (SIGMOD 2017), §2: withdrawals that each looked fine',
      caughtBy: 'money-conserved',
      difficulty: 'd0',
    },
    class extends Ledgers {
      protected override overdraws(post: LedgerWork['post']): boolean {
        return Object.keys(post).some((name) => name in this.opening && this.balanceOf(name) < 0)
      }
    },
  ),
  mutant(
    {
      name: 'bank-keeps-accounts-open',
      summary: 'a branch refuses a transfer that would leave a balance of exactly 0, which is allowed',
      source: 'CWE-193, off-by-one error: the limit itself is allowed',
      caughtBy: 'refused-only-for-cause',
      difficulty: 'd1',
    },
    class extends Ledgers {
      protected override overdraws(post: LedgerWork['post']): boolean {
        return Object.keys(post).some(
          (name) => name in this.opening && this.balanceOf(name) + post[name].amount <= 0,
        )
      }
    },
  ),
  mutant(
    {
      name: 'bank-vote-not-forced',
      summary: 'a bank votes yes before it flushes: after a crash the transfer is unknown',
      source: 'Mohan, Lindsay & Obermarck, "Transaction Management in R*" (1986), §2.1',
      caughtBy: 'posted-exactly-once',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override forceVote(record: Parameters<TwoPhaseParticipant['recordOutcome']>[0]): void {
          this.log.write(record)
        }
      },
    },
  ),
  mutant(
    {
      name: 'bank-decision-not-forced',
      summary:
        'the clearing house reports a transfer as posted before it flushes: after a crash it says the opposite',
      source: 'Mohan, Lindsay & Obermarck, "Transaction Management in R*" (1986), §2.1',
      caughtBy: 'posted-exactly-once',
      difficulty: 'd1',
    },
    {
      coordinator: class extends TwoPhaseCoordinator {
        protected override forceDecision(transaction: Transaction): void {
          this.log.write(this.committed(transaction))
        }
      },
    },
  ),
  mutant(
    {
      name: 'bank-redoes-twice',
      summary: 'after a crash a prepared transfer is posted at once, and again when it is committed',
      source: 'Mohan et al., "ARIES" (1992), §6: redo repeats history, once',
      caughtBy: 'posted-exactly-once',
      difficulty: 'd1',
    },
    class extends Ledgers {
      override recover(transaction: string, post: LedgerWork['post']): void {
        super.recover(transaction, post)
        for (const [name, posting] of Object.entries(post)) this.post(name, posting)
      }
    },
  ),
  mutant(
    {
      name: 'bank-one-lock-for-all',
      summary:
        'a branch refuses work while any other transaction is active, even if that needs other ledgers',
      source: 'GaloyMoney/cala#746: one lock for a whole ledger made unrelated transactions wait',
      caughtBy: 'refused-only-for-cause',
      difficulty: 'd0',
    },
    class extends Ledgers {
      override execute(transaction: string, work: LedgerWork): ReturnType<Ledgers['execute']> {
        const isBusy = [...this.locks.values()].some((holder) => holder !== transaction)
        return isBusy ? { ok: false } : super.execute(transaction, work)
      }
    },
  ),
]
