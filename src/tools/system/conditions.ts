import { parseArgs } from 'node:util'

/** Returns the export conditions that Node was given, as arguments or in `NODE_OPTIONS`. */
export function nodeConditions(): string[] {
  const words = process.env.NODE_OPTIONS?.match(/(?:[^\s"]|"[^"]*")+/g) ?? []
  const args = [...words.map((word) => word.replaceAll('"', '')), ...process.execArgv]
  const options = { conditions: { type: 'string', short: 'C', multiple: true } } as const
  return parseArgs({ args, options, strict: false }).values.conditions?.map(String) ?? []
}

/** Returns the arguments that give another process these conditions. */
export const conditionFlags = (): string[] => nodeConditions().map((name) => `--conditions=${name}`)
