import { readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { InputError, shown } from '../../engine/input/index.js'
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

/** Returns the ids in a file of accepted findings; none if it does not exist. @throws InputError */
export function readAccepted(file: string, option = OPTION): string[] {
  return textIn(file, option)
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .flatMap((line, i) => {
      if (line === '' || line.startsWith('#')) return []
      const place = `${file}, line ${i + 1}`
      if (/^(<{7}|={7}$|>{7})/.test(line))
        throw new InputError(option, `${place} is the marker of a merge conflict; resolve it`)
      try {
        return [line.startsWith('"') ? (JSON.parse(line) as string) : line]
      } catch {
        throw new InputError(option, `${place} begins with a quote, but is not a JSON string`)
      }
    })
}

/** Does the same as `readAccepted` for the causes of failures of programs. @throws InputError for a line that is no such id */
export function readAcceptedCauses(file: string, option = OPTION): string[] {
  const ids = readAccepted(file, option)
  const invalid = ids.find((id) => !/^\S.*?: \S/.test(id))
  if (invalid === undefined) return ids
  throw new InputError(
    option,
    `${file} has the line ${shown(invalid)}, which is not the id of a cause; an id begins with a check and a colon, as --accept writes it`,
  )
}

/** Appends the ids that the file lacks. Its other lines stay. */
export function addAccepted(file: string, ids: readonly string[], command = 'seedbed races'): void {
  const known = new Set(readAccepted(file))
  const added = [...new Set(ids)].filter((id) => !known.has(id))
  if (added.length === 0) return
  const text =
    textIn(file) ||
    `# Findings that \`${command}\` accepts, one on each line. Give the reason in a comment above it.\n`
  const end = text.includes('\r\n') ? '\r\n' : '\n'
  const lines = added.map((id) => lineOf(id) + end).join('')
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
