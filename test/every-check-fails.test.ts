import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { builtPath, root } from '../scripts/entries.mjs'
import { pathsBelow } from './host.js'

const HISTORIES = [
  'atMostOnceAnswered',
  'bank',
  'counterBounds',
  'eachAnswer',
  'fencing',
  'listAppend',
  'logOffsets',
]
const MORE_HISTORIES = ['longFork', 'noStaleRead', 'rwRegister', 'setFull', 'totalQueue', 'uniqueIds']

/** The tests in which ready-made checks fail with their default options: the file, the title, and the checks. */
const tests: Readonly<
  Record<string, readonly (readonly [file: string, title: string, ...checks: string[]])[]>
> = {
  check: [
    ['checks/check/domain/domain-in-runs', 'fails an invalid history', ...HISTORIES, ...MORE_HISTORIES],
    ['checks/check/domain/domain-in-runs', 'linearizable catches a stale read', 'linearizable'],
    ['checks/check/domain/domain-in-runs', 'reports the second note with the same key', 'atMostOnce'],
    ['checks/check/domain/domain-in-runs', 'reports the second record on one disk', 'recordedOnce'],
    ['checks/check/domain/domain-in-runs', 'reports one that is never written', 'leadsToRecord'],
    ['checks/check/properties', 'after which its predicate is false', 'always'],
    ['checks/check/properties', 'fails as soon as its predicate', 'never'],
    ['checks/check/properties', 'fails if its predicate is still false', 'eventually'],
    ['checks/check/properties', 'fails when %s, and is undecided without a recovery phase', 'leadsTo'],
    ['checks/check/properties', 'fails immediately on a transition', 'monitor'],
    ['checks/check/settles', 'requires its condition to hold', 'settles'],
    ['checks/check/ensure', 'fails at the first event that violates', 'ensure'],
    ['checks/check/members/members', 'reports two leaders at the same time', 'oneLeader'],
    ['checks/check/members/members', 'reports a write that a member never gets', 'reachesAll'],
    ['checks/check/members/members', 'reports a live member that is missing', 'agreeOnMembers'],
    ['checks/check/members/same-state', 'reports the field that differs after %s', 'sameState'],
    ['runs/run/monitors', 'ends the run where it is violated', 'invariant'],
    ['checks/check/invariant-records', 'ends the run where it is violated', 'recordInvariant'],
    ['runs/scenario/default-checks', 'fail a system that does not recover', 'recovers'],
  ],
  runs: [['hosting/runs/smoke-test', 'ends a campaign with', 'smokeTest']],
  programs: [
    ['hosting/programs/services', 'that ends after each start is in a restart loop', 'staysUp'],
    ['hosting/programs/services', 'that does not answer a request is reported', 'answersEveryRequest'],
    ['hosting/programs/deployment', 'fails with a kept seed', 'answersWithoutErrors'],
  ],
  server: [['hosting/server/checks', 'reports a confirmed key that the server lacks', 'keepsConfirmed']],
  postgres: [
    [
      'postgres/test/rules',
      'fail with their default options',
      'sqlCheck',
      'uniqueRows',
      'confirmedRows',
      'constantSum',
      'neverNegative',
    ],
  ],
  mysql: [
    [
      'mysql/test/mysql',
      'reports a committed change',
      'sqlCheck',
      'uniqueRows',
      'constantSum',
      'neverNegative',
    ],
    ['mysql/test/mysql', 'reports a confirmed row that is missing', 'confirmedRows'],
  ],
  mongodb: [
    [
      'mongodb/test/rules',
      'fail with their default options',
      'documentCheck',
      'uniqueDocuments',
      'confirmedDocuments',
      'constantSum',
      'neverNegative',
    ],
  ],
  amqp: [
    ['amqp/test/checks', 'reports a message that %s', 'processesEveryMessage'],
    ['amqp/test/checks', 'reports a message that was processed twice', 'processesNoMessageTwice'],
    ['amqp/test/checks', 'processed in another order', 'processesMessagesInOrder'],
  ],
  kafka: [
    [
      'kafka/test/checks',
      'takes the key for the ID by default',
      'processesEveryMessage',
      'processesNoMessageTwice',
      'keepsAcceptedMessages',
    ],
    ['kafka/test/checks', 'must be processed in order', 'processesMessagesInOrder'],
  ],
  mail: [
    ['mail/test/mailbox', 'report a mail that arrives twice', 'deliversNoMailTwice'],
    ['mail/test/mailbox', 'take a success for a confirmation', 'deliversEveryMail'],
  ],
  kubernetes: [
    ['kubernetes/test/kubernetes', 'finds a deleted volume of a live owner', 'keepsDependents'],
    ['kubernetes/test/kubernetes', 'finds a program that never stops writing', 'controllersFinish'],
    ['kubernetes/test/kubernetes', 'finds a controller that misses changes', 'restartsChangeNothing'],
  ],
}

const text = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8')

/** Returns the public checks in the sources, as `folder name`. */
function publicChecks(): string[] {
  const names = new Set(text('test/public-names.txt').split(/\s+/))
  const files = ['src', 'servers']
    .flatMap((place) => pathsBelow(join(root, place)).map((file) => `${place}/${file}`))
    .filter((file) => file.endsWith('.ts') && !file.startsWith('servers/common/'))
  return files.flatMap((file) => {
    const source = text(file).replaceAll('\r\n', '\n')
    return [...source.matchAll(/^export (?:function|const) (\w+)/gm)].flatMap(({ 1: name, index }) => {
      const [head] = /^[^]*?(?:\): [^\n]*\{|= \{|=>)\n/.exec(source.slice(index)) ?? ['']
      const isCheck = /: Check (\{|= \{|=>)\n$/.test(head) && !head.includes('\nexport ')
      return isCheck && names.has(name) ? [`${builtPath(file).split(/[\\/]/)[0]} ${name}`] : []
    })
  })
}

it('every built-in check has a test in which it fails', () => {
  const listed = Object.entries(tests).flatMap(([folder, all]) =>
    all.flatMap(([, , ...checks]) => checks.map((check) => `${folder} ${check}`)),
  )
  expect(listed.sort()).toEqual(publicChecks().sort())
  for (const [file, title, ...checks] of Object.values(tests).flat())
    for (const part of [title, ...checks])
      expect(text(`${file.includes('/test/') ? 'servers' : 'test'}/${file}.test.ts`), file).toContain(part)
})
