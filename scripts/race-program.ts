import { readFileSync } from 'node:fs'
import { root } from './entries.mjs'

const text = readFileSync(`${root}src/tools/races/report/race-program.mjs`, 'utf8').replaceAll('\r\n', '\n')

/** Replaces the constant in `src/tools/races/report/script.ts` by the text of the program that tries a finding. */
export const raceProgram = { RACE_PROGRAM: JSON.stringify(text) }
