import { readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { InputError, formatValue } from '../../engine/input/index.js'
import { visible } from '../report/text/safe-text.js'
import { refused } from './bad-input.js'
import { assertWritableFile, statOf, writeWhole } from './write-whole.js'
import { decoded } from './read-failure.js'
import type { Reference } from './reference.js'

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

/** How often an accepted cause occurred in the campaign that accepted it. */
export interface Frequency {
  readonly count: number
  readonly runs: number
  readonly occursWithoutFaults: boolean
}

/** Matches the end of a line such as `one-leader: any violation  # 3 of 100 runs, only with faults`. */
const FREQUENCY = /\s+# (\d{1,9}) of (\d{1,9}) runs, (only with|also without) faults$/

const formatFrequency = ({ count, runs, occursWithoutFaults }: Frequency): string =>
  `  # ${count} of ${runs} runs, ${occursWithoutFaults ? 'also without' : 'only with'} faults`

interface Entry {
  readonly id: string
  readonly frequency?: Frequency
}

/** Returns undefined for a comment or an empty line. @throws InputError */
function parseLine(given: string, place: string, option: string): Entry | undefined {
  const line = given.trim()
  if (line === '' || line.startsWith('#')) return undefined
  if (/^(<{7}|={7}$|>{7})/.test(line))
    throw new InputError(option, `${place} is the marker of a merge conflict; resolve it`)
  const [, count, runs, faults] = FREQUENCY.exec(line) ?? []
  if (Number(count) > Number(runs))
    throw new InputError(option, `${place} has ${count} of ${runs} runs; expected at most ${runs}`)
  const text = line.replace(FREQUENCY, '')
  const frequency = {
    count: Number(count),
    runs: Number(runs),
    occursWithoutFaults: faults === 'also without',
  }
  try {
    return { id: text.startsWith('"') ? (JSON.parse(text) as string) : text, ...(faults && { frequency }) }
  } catch {
    throw new InputError(option, `${place} begins with a quote, but is not a JSON string`)
  }
}

const readEntries = (file: string, option: string): Entry[] =>
  textIn(file, option)
    .split(/\r\n?|\n/)
    .flatMap((line, i) => parseLine(line, `${file}, line ${i + 1}`, option) ?? [])

/** Returns the ids in a file of accepted findings; none if it does not exist. @throws InputError */
export const readAccepted = (file: string, option = OPTION): string[] =>
  readEntries(file, option).map(({ id }) => id)

/** Reads a file of accepted causes, which need not exist. @throws InputError for a line that is no such id */
export function readAcceptedCauses(
  file: string,
  option = OPTION,
): { file: string; ids: string[]; frequencies: Map<string, Frequency> } {
  const entries = readEntries(file, option)
  const ids = entries.map(({ id }) => id)
  const frequencies = new Map(entries.flatMap(({ id, frequency }) => (frequency ? [[id, frequency]] : [])))
  const invalid = ids.find((id) => !/^\S.*?: \S/.test(id))
  if (invalid === undefined) return { file, ids, frequencies }
  throw new InputError(
    option,
    `${file} has the line ${formatValue(invalid)}, which is not the id of a cause; an id begins with a check and a colon, as --accept writes it`,
  )
}

/** Appends the ids that the file lacks, and updates the frequencies that it has. Its other lines stay. */
export function addAccepted(
  file: string,
  ids: readonly string[],
  command = 'seedbed races',
  frequencies?: ReadonlyMap<string, Frequency>,
): void {
  const known = new Set(readAccepted(file))
  const added = [...new Set(ids)].filter((id) => !known.has(id))
  const format = (id: string): string =>
    lineOf(id) + (frequencies?.has(id) ? formatFrequency(frequencies.get(id)!) : '')
  const before = textIn(file)
  const updated = before.replaceAll(/[^\r\n]+/g, (line) => {
    const entry = parseLine(line, file, OPTION)
    return entry?.frequency && frequencies?.has(entry.id) ? format(entry.id) : line
  })
  if (added.length === 0 && updated === before) return
  const text =
    updated ||
    `# Findings that \`${command}\` accepts, one on each line. Give the reason in a comment above it.\n`
  const end = text.includes('\r\n') ? '\r\n' : '\n'
  const lines = added.map((id) => format(id) + end).join('')
  // A symbolic link stays one.
  writeWhole(
    statOf(file) === undefined ? file : realpathSync(file),
    text + (text.endsWith('\n') ? '' : end) + lines,
  )
}

/** Returns an id as it is, or as a JSON string if it would not be read back the same. */
function lineOf(id: string): string {
  const isPlain = /^\w/.test(id) && id === visible(id).trim()
  return isPlain ? id : visible(JSON.stringify(id))
}

function textIn(file: string, option = OPTION): string {
  const stats = statOf(file)
  if (stats === undefined) return ''
  if (!stats.isFile()) throw new InputError(option, `${file} is not a file`)
  if (stats.size > LARGEST) throw new InputError(option, `${file} has more than 10 MB`)
  try {
    return decoded(readFileSync(file))
  } catch (error) {
    throw refused(error, `${file} cannot be read`, file)
  }
}
