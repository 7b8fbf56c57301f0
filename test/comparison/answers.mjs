// Reads and writes the answers of probes, and compares them.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * What a probe printed in one run.
 *
 * @typedef {object} Outcome
 * @property {string} name
 * @property {string} answer As JSON.
 * @property {string} [refusal] The message with which the server refused a request.
 * @property {boolean} [isAllowed] Only for probes that state their allowed answers.
 * @property {boolean} [sometimes]
 */

const PROBES = '.probes.cjs'
const ARROW = ' => '

/** Returns the names of the files of probes, without their ending. @param {string} folder */
export const topicsIn = (folder) =>
  readdirSync(folder)
    .filter((file) => file.endsWith(PROBES))
    .map((file) => file.slice(0, -PROBES.length))
    .sort()

/** @param {string} folder @param {string} topic */
export const probesFile = (folder, topic) => join(folder, topic + PROBES)

/** @param {string} folder @param {string} topic */
const answersFile = (folder, topic) => join(folder, `${topic}.answers.txt`)

/** Returns the recorded answers by name. Lines that begin with `#` state their source. @param {string} folder @param {string} topic */
export function readAnswers(folder, topic) {
  const file = answersFile(folder, topic)
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split(/\r?\n/) : []
  return new Map(
    lines
      .filter((line) => line.includes(ARROW) && !line.startsWith('#'))
      .map((line) => [line.slice(0, line.indexOf(ARROW)), line.slice(line.indexOf(ARROW) + ARROW.length)]),
  )
}

/** @param {string} folder @param {string} topic @param {string} version @param {Map<string, string>} answers */
export function writeAnswers(folder, topic, version, answers) {
  const lines = [...answers].map(([name, answer]) => name + ARROW + answer)
  writeFileSync(answersFile(folder, topic), [`# ${version}`, ...lines, ''].join('\n'))
}

/** Returns the outcomes in the output of a file of probes. Throws if the program ended early. @param {string[]} lines */
export function outcomesIn(lines) {
  if (!lines.includes('PROBES END'))
    throw new Error(`The probes did not end. Their last output:\n${lines.slice(-10).join('\n')}`)
  return lines
    .filter((line) => line.startsWith('PROBE '))
    .map((line) => /** @type {Outcome} */ (/** @type {unknown} */ (JSON.parse(line.slice('PROBE '.length)))))
}

/**
 * Compares the outcomes of one probe, one for each seed, with the recorded answer.
 *
 * @param {Outcome[]} outcomes
 * @param {string | undefined} recorded
 * @returns {{ kind: 'equal' | 'refused' | 'different', detail?: string }}
 */
export function verdictOf(outcomes, recorded) {
  const different = (/** @type {string} */ ours) => ({
    kind: /** @type {const} */ ('different'),
    detail: `real: ${recorded ?? 'not recorded'}\n  ours: ${ours}`,
  })
  const refusal = outcomes.find((outcome) => outcome.refusal)?.refusal
  if (refusal) return { kind: 'refused', detail: refusal }
  if (recorded === undefined) return different(outcomes[0].answer)
  const wrong = outcomes.find(
    ({ answer, isAllowed, sometimes }) => !(isAllowed ?? (sometimes || answer === recorded)),
  )
  if (wrong) return different(wrong.answer)
  if (outcomes[0].sometimes && !outcomes.some(({ answer }) => answer === recorded))
    return different(`in no seed; only ${[...new Set(outcomes.map(({ answer }) => answer))].join(' or ')}`)
  return { kind: 'equal' }
}
