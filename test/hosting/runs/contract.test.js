import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { canJudge, deliveryChecks, keepsConfirmed } from 'seedbed/server'
import { sentenceFrom } from '../../../src/checks/check/return-values.js'
import { root } from '../../../scripts/entries.mjs'
import { checked, contractSuite, reached, ways, within } from '../../checks/contract.js'

const ofServers = {
  condition: {
    canJudge: reached((judge) => canJudge('own', 'a thing', () => ({ end: judge }))),
  },
  finding: {
    // `documentCheck` asks its function in this way. servers/mongodb/test/rules.test.ts tests it with a database.
    documentCheck: checked((judge) => ({ name: 'own', monitor: () => ({ end: sentenceFrom(judge) }) })),
  },
  key: {
    keepsConfirmed: checked((confirmed) =>
      keepsConfirmed('own', { confirmed, stored: () => [0, 1, 2, 3], ...within }),
    ),
  },
  list: {
    deliveryChecks: checked(
      (processed) => deliveryChecks({ sent: () => [{ id: 'a' }], processed, ...within }).everyMessage,
    ),
  },
}

contractSuite(ofServers, 'long')

/** The exports that give the function of the user to one of the ways above. */
const passedOn = {
  uniqueIds:
    'bank counterBounds fencing listAppend logOffsets longFork noStaleRead rwRegister setFull totalQueue',
  checkLinearizability:
    'nondeterministic explain verifyLinearization verifyResult verifyViolation checkCausalConsistency checkSessionGuarantees',
  keepsConfirmed: 'confirmedDocuments confirmedRows deliversEveryMail',
  deliveryChecks:
    'deliversNoMailTwice keepsAcceptedMessages processesEveryMessage processesMessagesInOrder processesNoMessageTwice',
  canJudge: 'keepsDependents',
  explore: 'buildModel explorable shrinkPath',
  judge: 'lab',
}

/** The exports that take no function whose answer decides a verdict. */
const withoutJudge = `
  answersEveryRequest answersWithoutErrors appendLog casRegister checkBank checkConvergence checkCounterBounds checkFencing checkListAppend
  checkLogOffsets checkLongFork checkRwRegister checkSetFull checkStaleReads checkTotalQueue checkUniqueIds consistencyLevels constantSum counter drawHistory
  fencedLock kv meaningOf modelByName modelNames multiRegister mutex neverNegative ofRun priorityQueue propertiesOf queue recovers register restartsChangeNothing
  sameValue set smokeTest sometimesFault sqlCheck stack staysUp structureKey uniqueDocuments uniqueRows unorderedQueue verifyTransactions`

/** Returns the public functions of the entries that judge, and those of all other entries of the core and the servers that return a check. */
function exportedWays() {
  const read = (file) => readFileSync(root + file, 'utf8')
  const sources = ['src', 'servers'].flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !/(^|[\\/])test[\\/]/.test(file))
      .map((file) => read(`${folder}/${file}`)),
  )
  const returnsCheck =
    /^export (?:function|const) (\w+)(?:(?!^export|\*\/)[^])*?\): (?:readonly )?(?:Check|Sometimes|\w*Checks|\w*Property)\b(?:\[\])? (?:\{|=>)/gm
  const makers = new Set(
    sources.flatMap((source) => [...source.matchAll(returnsCheck)].map(([, name]) => name)),
  )
  return read('test/public-names.txt')
    .split('\n\n')
    .map((list) => list.trim().split(/\s+/))
    .filter(([entry]) => !/protocols|scenarios/.test(entry))
    .flatMap(([entry, ...names]) =>
      names.filter(
        (name) => makers.has(name) || (/^seedbed\/(check|explore|lab)$/.test(entry) && /^[a-z]/.test(name)),
      ),
    )
}

it('each exported way to judge has a row', () => {
  const rows = [ways, ofServers]
    .flatMap(Object.values)
    .flatMap((ofForm) => Object.keys(ofForm).map((name) => name.split(',')[0]))
  expect(rows).toEqual(expect.arrayContaining(Object.keys(passedOn)))
  const known = [...rows, ...[...Object.values(passedOn), withoutJudge].join(' ').split(/\s+/)]
  const exported = exportedWays()
  expect(exported).toContain('documentCheck')
  expect(exported.filter((name) => !known.includes(name))).toEqual([])
})
