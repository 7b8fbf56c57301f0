import type { Parameters } from 'seedbed'
import { DEFAULTS, type Given } from '../../../hosting/maelstrom/parameters.js'
import { quoted, quotedPath } from '../../../tools/files/quoted.js'

/** Returns the command that runs a program with these parameters and further options. */
export function commandFor(program: string, parameters: Parameters, more: string): string {
  const { args, workload, ...given } = { ...DEFAULTS, ...parameters }
  const options = Object.entries(given)
    .filter(
      ([name, value]) => value !== DEFAULTS[name as keyof Given] || (name === 'node-count' && !given.nodes),
    )
    .map(([name, value]) => `--${name} ${quoted(String(value))}`)
  const words = (JSON.parse(args) as string[]).map((word) => quoted(word))
  const rest = words.length === 0 ? [] : ['--', ...words]
  return ['npx seedbed maelstrom', quotedPath(program), `-w ${workload}`, ...options, more, ...rest].join(' ')
}
