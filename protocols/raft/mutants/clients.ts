import type { Mutant } from 'seedbed'
import type { ClientRequest, Session } from 'seedbed/protocols/replicated-log'
import { Raft } from '../raft.js'
import type { Command, LogEntry } from '../core/log.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { mutant } from './define.js'

const scenario = 'raft-sessions'

export const clientMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'reads-from-memory',
      summary: 'a leader answers reads from its state without checking that it is still the leader',
      source: 'Ongaro & Ousterhout, §8: "read-only operations … could return stale data"',
      caughtBy: 'linearizable',
      difficulty: 'd1',
      scenario: 'raft-elections',
    },
    class extends Raft {
      protected override handleClientRequest(request: ClientRequest): void {
        const { client, serial, command } = request
        if (this.role !== 'leader' || (command as { f?: Json } | null)?.f !== 'get')
          return super.handleClientRequest(request)
        this.answer(client, { serial, result: this.stateMachine.apply(command) })
      }
    },
  ),
  mutant(
    {
      name: 'followers-answer-reads',
      summary: 'any server answers reads from its state, even if it is far behind',
      source:
        'Ongaro, dissertation §6.4: reads bypassing the log; etcd issue 741, stale reads found by Jepsen (2014)',
      caughtBy: 'linearizable',
      difficulty: 'd1',
    },
    class extends Raft {
      protected override handleClientRequest(request: ClientRequest): void {
        const { client, serial, command } = request
        if ((command as { f?: Json } | null)?.f !== 'get') return super.handleClientRequest(request)
        this.answer(client, { serial, result: this.stateMachine.apply(command) })
      }
    },
  ),
  mutant(
    {
      name: 'answers-before-commit',
      summary:
        'a leader answers as soon as the command is in its own log, and may be deposed before the commit',
      source:
        'Ongaro & Ousterhout, §5.3: a leader returns the result after the entry has been safely replicated',
      caughtBy: 'linearizable',
      difficulty: 'd1',
      scenario: 'raft-elections',
    },
    class extends Raft {
      protected override appendCommand(command: Command | null): void {
        super.appendCommand(command)
        const isWrite = command !== null && (command.input as { f: Json }).f === 'put'
        if (isWrite) this.answer(command.client, { serial: command.serial, result: null })
      }
    },
  ),
  mutant(
    {
      name: 'applies-retries-again',
      summary: 'no client sessions: a retried request is applied each time it is in the log',
      source: 'Ongaro & Ousterhout, §8: "Raft can execute a command multiple times"',
      caughtBy: 'linearizable',
      difficulty: 'd2',
    },
    class extends Raft {
      protected override isUnderWay(): boolean {
        return false
      }

      protected override applyCommand({ serial, input }: Command): Session {
        return { serial, result: this.stateMachine.apply(input) }
      }
    },
  ),
  mutant(
    {
      name: 'sessions-at-the-leader',
      summary:
        'only the leader that answered remembers its answers: after a change of leaders, a retry is applied again',
      source: 'Ongaro, dissertation §6.3: sessions are part of the replicated state',
      caughtBy: 'linearizable',
      difficulty: 'd2',
      scenario: 'raft-elections',
    },
    class extends Raft {
      protected override applyEntry(entry: LogEntry): void {
        if (this.role === 'leader' || entry.command === null) super.applyEntry(entry)
        else this.stateMachine.apply(entry.command.input)
      }
    },
  ),
  mutant(
    {
      name: 'ignores-retries',
      summary:
        'a command that has been applied is not answered again: if the answer was lost, the client retries in vain',
      source:
        'Ongaro & Ousterhout, §8: a serial number that has been executed is answered at once, without executing it again',
      caughtBy: 'retries-answered',
      difficulty: 'd1',
      scenario: 'raft-elections',
    },
    class extends Raft {
      protected override answerAgain(): void {
        // The bug: a retry gets no response.
      }
    },
  ),
  mutant(
    {
      name: 'redirects-in-circles',
      summary:
        'a server always redirects clients to the first leader it knew: two servers redirect them to each other forever',
      source:
        'Ongaro, dissertation §6.2: a server must not redirect clients to a leader that it no longer hears',
      caughtBy: 'recovers',
      difficulty: 'd1',
    },
    class extends Raft {
      private firstLeader: string | null = null

      protected override handleClientRequest(request: ClientRequest): void {
        this.firstLeader ??= this.leaderId
        if (this.firstLeader === null || this.firstLeader === this.env.id)
          return super.handleClientRequest(request)
        this.leaderId = this.firstLeader
        this.redirect(request)
      }
    },
  ),
  mutant(
    {
      name: 'expires-by-local-clock',
      summary:
        'each server expires sessions by its own clock: servers disagree about which commands were applied',
      source: 'Ongaro, dissertation §6.3: servers must agree on when to expire a client’s session',
      caughtBy: 'replicas-agree',
      difficulty: 'd0',
      scenario,
    },
    class extends Raft {
      protected override timeOf(): number {
        return this.env.now()
      }
    },
  ),
  mutant(
    {
      name: 'sessions-never-expire',
      summary:
        'the clock of the log stands still: no session ever expires, and the state grows with each client',
      source: 'Ongaro, dissertation §6.3: servers cannot keep the sessions of all clients for ever',
      caughtBy: 'sessions-last',
      difficulty: 'd0',
      scenario,
    },
    class extends Raft {
      protected override timeOf(): number {
        return 0
      }
    },
  ),
  mutant(
    {
      name: 'sessions-not-renewed',
      summary: 'a session expires a fixed time after it was opened, even if it is used',
      source: 'Ongaro, dissertation §6.3: a session expires when its client has been inactive',
      caughtBy: 'sessions-last',
      difficulty: 'd0',
      scenario,
    },
    class extends Raft {
      protected override sessionAfter(command: Command, serial: number, result: Session['result']): Session {
        const { time = 0 } = this.sessions.of(command.client) ?? {}
        return { ...super.sessionAfter(command, serial, result), time }
      }
    },
  ),
  mutant(
    {
      name: 'expired-begin-anew',
      summary: 'a command of an expired session counts as a new one, and may be applied twice',
      source:
        'Ongaro, dissertation §6.3: a client whose session has expired must get an error, or its command may be applied twice',
      caughtBy: 'sessions-last',
      difficulty: 'd0',
      scenario,
    },
    class extends Raft {
      protected override isOpen(): boolean {
        return true
      }
    },
  ),
]
