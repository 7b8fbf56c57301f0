import { readFileSync, realpathSync } from 'node:fs'
import { InputError } from '../../../engine/input/index.js'
import { visible } from '../../report/text/safe-text.js'
import { refused } from '../bad-input.js'
import { statOf, writeWhole } from '../files/write-whole.js'
import { decoded } from '../load/failure.js'

const OPTION = '--accepted'
const LARGEST = 10_000_000
const HEAD =
  '# Findings that `seedbed races` accepts, one on each line. Give the reason in a comment above it.\n'

/** Returns the ids in a file of accepted findings; none if it does not exist. @throws InputError */
export function readAccepted(file: string): string[] {
  return textIn(file)
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .flatMap((line, i) => {
      if (line === '' || line.startsWith('#')) return []
      const place = `${file}, line ${i + 1}`
      if (/^(<{7}|={7}$|>{7})/.test(line))
        throw new InputError(OPTION, `${place} is the marker of a merge conflict; resolve it`)
      try {
        return [line.startsWith('"') ? (JSON.parse(line) as string) : line]
      } catch {
        throw new InputError(OPTION, `${place} begins with a quote, but is not a JSON string`)
      }
    })
}

/** Appends the ids that the file lacks. Its other lines stay. */
export function addAccepted(file: string, ids: readonly string[]): void {
  const known = new Set(readAccepted(file))
  const added = [...new Set(ids)].filter((id) => !known.has(id))
  if (added.length === 0) return
  const text = textIn(file) || HEAD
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

function textIn(file: string): string {
  const stats = statOf(file)
  if (stats === undefined) return ''
  if (!stats.isFile()) throw new InputError(OPTION, `${file} is not a file`)
  if (stats.size > LARGEST) throw new InputError(OPTION, `${file} has more than 10 MB`)
  try {
    return decoded(readFileSync(file))
  } catch (error) {
    throw refused(error, `${file} cannot be read`, file)
  }
}
