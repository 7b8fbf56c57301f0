/** Helps `seedbed init` to take the version and the settings of a database from its container. */
import type { ServerDefinition } from 'seedbed/server'

export type Project = Parameters<NonNullable<NonNullable<ServerDefinition['init']>['options']>>[0]
export type Container = NonNullable<Project['container']>

/** Returns the settings that a simulation can apply, with their names in one form. The others are named in a note. */
export function settingsAmong(
  given: readonly (readonly [string, string])[],
  applies: (name: string, value: string) => boolean,
  { note }: Project,
): { settings?: Record<string, string | number> } {
  const all = [...new Map(given.map(([name, value]) => [name.toLowerCase().replaceAll('-', '_'), value]))]
  const kept = all.filter(([name, value]) => applies(name, value))
  const others = all.filter((one) => !kept.includes(one)).map(([name]) => name)
  if (others.length > 0) note(`these settings of its container are not used: ${others.join(', ')}`)
  const typed = kept.map(([name, value]) => [name, /^\d{1,15}$/.test(value) ? Number(value) : value] as const)
  return kept.length === 0 ? {} : { settings: Object.fromEntries(typed) }
}

/** Returns the settings that variables of a container give. `names` has the setting for each end of a variable's name. */
export const settingsOfVariables = (
  { environment }: Container,
  prefix: RegExp,
  names: Readonly<Record<string, string>>,
): [string, string][] =>
  Object.entries(environment).flatMap(([name, value]) => {
    const setting = name === 'TZ' || prefix.test(name) ? names[name.replace(prefix, '')] : undefined
    return setting === undefined || value === '' ? [] : [[setting, value]]
  })

/** Returns the arguments of the server: those of its command, and those that the images of Bitnami take from a variable. */
export const argumentsOf = ({ args, environment }: Container): string[] => [
  ...Object.entries(environment).flatMap(([name, value]) =>
    name.endsWith('_EXTRA_FLAGS') ? value.split(/\s+/) : [],
  ),
  ...args,
]

/** Returns the pairs in lines such as `name = 'value' # comment`. A name alone has the value `on`. */
export const settingsInText = (text: string): [string, string][] =>
  [
    ...text.matchAll(/^[ \t]*([a-z][\w.-]*)[ \t]*=?[ \t]*(?:'((?:[^'\n]|'')*)'|"([^"\n]*)"|([^#\n]*))/gim),
  ].map(([, name, single, double, bare]) => [
    name,
    single?.replaceAll("''", "'") ?? double ?? (bare.trim() || 'on'),
  ])
