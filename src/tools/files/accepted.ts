import { readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { decodeText } from '../../engine/input/decode-text.js'
import { InputError, formatValue } from '../../engine/input/index.js'
import { escapeUnprintable } from '../report/text/safe-text.js'
import {
  type AcceptedLine,
  type AcceptedOwner,
  type AcceptingTest,
  formatEntry,
  formatHeading,
  type Frequency,
  isHeading,
  parseLines,
} from './accepted-lines.js'
import { withLock } from './lock.js'
import { refused } from './bad-input.js'
import { assertWritableFile, statOf, writeVerbatim } from './write-whole.js'
import type { Reference } from './reference.js'
import { ReferenceWriter, revealKnownSecrets } from '../../runs/secrets/references.js'
import { concealRecorded } from '../../runs/secrets/conceal.js'
import { asUnclearOwnerWarning } from './unclear-owner.js'

export type { AcceptedOwner, AcceptingTest, Frequency }

const OPTION = '--accepted'
const LARGEST = 10_000_000

/** Returns the default file for accepted findings: `shop.accepted-races.txt` for `shop.scenario.mjs`. */
export function acceptedFileOf(
  { name, file = resolve(name!), member }: Reference,
  of: 'races' | 'causes',
): string {
  const stem = basename(file).replace(/(\.scenario)?\.[cm]?[jt]sx?$/, '')
  return relative(
    '.',
    join(dirname(file), `${member === undefined ? stem : `${stem}.${member}`}.accepted-${of}.txt`),
  )
}

/**
 * Checks the files of a command before its work begins.
 *
 * @param inputs - the other files that it reads
 * @param outputs - the other files that it writes, by their options
 * @throws InputError when a given file is missing, cannot be written, or would replace another one
 */
export function checkAcceptedFile(
  file: string,
  { accepted, accept }: { readonly accepted?: string; readonly accept?: boolean },
  inputs: readonly (string | undefined)[],
  outputs: Readonly<Record<string, string | undefined>>,
): void {
  if (accepted !== undefined && !accept && statOf(accepted) === undefined)
    throw new InputError(OPTION, `there is no file ${accepted}; --accept creates it`)
  const taken = new Set([...inputs, ...(accept ? [] : [file])].map((path) => path && resolve(path)))
  for (const [option, path] of Object.entries({ [OPTION]: accept ? file : undefined, ...outputs })) {
    if (path === undefined) continue
    assertWritableFile(path, option)
    if (taken.has(resolve(path)))
      throw new InputError(option, `${path} is already used by this command; give another file`)
    taken.add(resolve(path))
  }
}

interface Configuration {
  readonly scenario: Pick<Configuration, 'parameters'>
  readonly parameters: Readonly<Record<string, unknown>>
  readonly mutant?: { readonly name: string } | undefined
}

/** Returns the owner of the failures that a campaign accepts. Default values are omitted, so that a new parameter changes nothing. */
export function createAcceptedOwner(
  { scenario, parameters, mutant }: Configuration,
  test?: AcceptingTest,
): AcceptedOwner {
  const changed = Object.keys(parameters).filter((name) => parameters[name] !== scenario.parameters[name])
  const values = changed.sort().map((name) => `, ${name}=${JSON.stringify(parameters[name])}`)
  return {
    ...test,
    configuration: escapeUnprintable(values.join('') + (mutant ? `, mutant ${mutant.name}` : '')),
  }
}

const readLines = (file: string, option: string): AcceptedLine[] =>
  parseLines(textIn(file, option), file, option)

/** Returns the ids in a file of accepted findings; none if it does not exist. @throws InputError */
export const readAccepted = (file: string, option = OPTION): string[] =>
  readLines(file, option).flatMap(({ id }) => id ?? [])

const isSameOwner = (one: AcceptedOwner | undefined, other: AcceptedOwner | undefined): boolean =>
  one?.test === other?.test &&
  one?.scenario === other?.scenario &&
  one?.configuration === other?.configuration

/** Returns whether a line belongs to this test by a heading without a title. */
const isUntitledLineOf = (line: AcceptedLine, owner: AcceptedOwner | undefined): boolean =>
  owner?.untitled !== undefined &&
  isSameOwner(line.owner, { test: owner.untitled.name, configuration: owner.configuration })

/** Returns whether a line applies to a campaign. The command shares lines with the tests of its scenario, but two tests share none. */
function appliesTo(line: AcceptedLine, campaign: AcceptedOwner): boolean {
  const { owner } = line
  if (owner === undefined || isSameOwner(owner, campaign) || isUntitledLineOf(line, campaign)) return true
  return owner.configuration === campaign.configuration && [owner.test, campaign.test].includes(undefined)
}

/** Returns a warning if lines apply to a test only because of the order in which tests have started. */
function describeUncertainLines(
  lines: readonly AcceptedLine[],
  owner: AcceptedOwner,
  file: string,
): string | undefined {
  const uncertain = lines.find((line) => line.id !== undefined && isUntitledLineOf(line, owner))
  if (uncertain === undefined || owner.untitled!.isCertain) return undefined
  return asUnclearOwnerWarning(
    `the known failures under ${formatHeading(uncertain.owner!)} in ${file} may belong to a test that is skipped or concurrent. If they belong to this test, change that heading to ${formatHeading(owner)}`,
  )
}

/** Reads the lines of an owner from a file of accepted causes, which need not exist. @throws InputError for a line that is no such id */
export function readAcceptedCauses(
  file: string,
  owner: AcceptedOwner,
  option = OPTION,
): {
  file: string
  owner: AcceptedOwner
  ids: string[]
  frequencies: Map<string, Frequency>
  warning?: string | undefined
} {
  const all = readLines(file, option)
  const invalid = all.find(({ id }) => id !== undefined && !/^\S.*?: \S/.test(id))
  if (invalid !== undefined)
    throw new InputError(
      option,
      `${file} has the line ${formatValue(invalid.id)}, which is not the id of a cause; an id begins with a check and a colon, as ${option === OPTION ? '--accept' : 'SEEDBED_ACCEPT=1'} writes it`,
    )
  const lines = all.filter((line) => appliesTo(line, owner))
  // The owner's own counts come last, so they replace the others.
  const ranked = [
    ...lines,
    ...lines.filter((line) => isUntitledLineOf(line, owner)),
    ...lines.filter((line) => isSameOwner(line.owner, owner)),
  ]
  const frequencies = new Map(ranked.flatMap(({ id, frequency }) => (frequency ? [[id!, frequency]] : [])))
  const ids = [...new Set(lines.flatMap(({ id }) => id ?? []))]
  return { file, owner, ids, frequencies, warning: describeUncertainLines(lines, owner, file) }
}

/** Returns the titles of all tests that have lines with the scenario and the configuration of this owner. */
export function listAcceptingTitles(file: string, owner: AcceptedOwner): string[] {
  const lines = readLines(file, 'accepted').filter(
    (line) => line.id !== undefined && isSameOwner(line.owner, { ...owner, test: line.owner?.test }),
  )
  return [...new Set(lines.flatMap((line) => line.owner?.test ?? []))]
}

/** Adds the ids that an owner lacks, and updates the frequencies that it has. All other lines stay. */
export function addAccepted(
  file: string,
  ids: readonly string[],
  command = 'seedbed races',
  frequencies: ReadonlyMap<string, Frequency> = new Map(),
  owner?: AcceptedOwner,
): void {
  if (ids.length === 0 && statOf(file) === undefined) return
  // A symbolic link stays one.
  const path = statOf(file) === undefined ? file : realpathSync(file)
  withLock(path, () => {
    const before = textIn(file)
    const comment = `# Findings that \`${command}\` accepts, one on each line. Give the reason in a comment above it.`
    const lines = parseLines(before || comment, file, OPTION)
    const texts = mergeLines(addTitles(lines, owner), ids, frequencies, owner)
    if (texts.every((text, i) => text === lines[i]?.text)) return
    const end = before.includes('\r\n') ? '\r\n' : '\n'
    writeVerbatim(path, new ReferenceWriter().concealText(concealRecorded(texts.join(end) + end)))
  })
}

/** Gives the test's title to its headings that lack one, if they certainly are its own. */
function addTitles(
  lines: readonly AcceptedLine[],
  owner: AcceptedOwner | undefined,
): readonly AcceptedLine[] {
  if (!owner?.untitled?.isCertain) return lines
  return lines.map((line) =>
    isUntitledLineOf(line, owner)
      ? { ...line, owner, text: isHeading(line) ? formatHeading(owner) : line.text }
      : line,
  )
}

function mergeLines(
  lines: readonly AcceptedLine[],
  ids: readonly string[],
  frequencies: ReadonlyMap<string, Frequency>,
  owner: AcceptedOwner | undefined,
): string[] {
  const isOwn = (line: AcceptedLine): boolean => isSameOwner(line.owner, owner)
  // A failure that has not occurred keeps its counts, but no longer excuses a stored failure.
  const texts = lines.map((line) =>
    line.frequency && (isOwn(line) || isUntitledLineOf(line, owner))
      ? formatEntry(line.id!, frequencies.get(line.id!) ?? { ...line.frequency, stored: [] })
      : line.text,
  )
  // A line without an owner and counts accepts its failure everywhere, and at any rate.
  const known = new Set(
    lines.filter((line) => isOwn(line) || !(line.owner ?? line.frequency)).map(({ id }) => id),
  )
  const added = [...new Set(ids)]
    .filter((id) => !known.has(id))
    .map((id) => formatEntry(id, frequencies.get(id)))
  if (added.length === 0 || owner === undefined) return [...texts, ...added]
  const last = lines.findLastIndex((line) => isOwn(line) && /^\s*[^\s#]/.test(line.text))
  return last === -1 ? [...texts, formatHeading(owner), ...added] : texts.toSpliced(last + 1, 0, ...added)
}

function textIn(file: string, option = OPTION): string {
  const stats = statOf(file)
  if (stats === undefined) return ''
  if (!stats.isFile()) throw new InputError(option, `${file} is not a file`)
  if (stats.size > LARGEST) throw new InputError(option, `${file} has more than 10 MB`)
  try {
    return revealKnownSecrets(decodeText(readFileSync(file)))
  } catch (error) {
    throw refused(error, `${file} cannot be read`, file)
  }
}
