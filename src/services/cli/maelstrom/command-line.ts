import type { Parameters } from 'seedbed'
import { DEFAULTS, type Given } from '../../../hosting/maelstrom/parameters.js'
import { advise, type MaelstromOptions } from '../../../tools/files/advise.js'

/** Returns the command that runs a program with these parameters and further options. */
export function commandFor(program: string, parameters: Parameters, more: MaelstromOptions): string {
  const { args, workload, ...given } = { ...DEFAULTS, ...parameters }
  const options = Object.entries(given).filter(
    ([name, value]) => value !== DEFAULTS[name as keyof Given] || (name === 'node-count' && !given.nodes),
  )
  return advise.maelstrom(program, String(workload), {
    ...more,
    options: Object.fromEntries(options),
    args: JSON.parse(args) as string[],
  })
}
