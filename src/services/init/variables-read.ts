import { matchesIn, type Sources } from './files.js'
import { isSql } from './kinds.js'
import { collected, decided, type Decision, hasWord, wordsIn } from './rules.js'
import type { Found } from './servers.js'

/** The ways in which code reads variables. Each gives names, and whether they have a default there. */
export const READS: readonly Decision<Sources, (readonly [string, boolean])[]>[] = [
  {
    name: 'read-by-name',
    reason: "Code reads process.env.NAME, or calls a function such as config.get('NAME').",
    decide: (sources) =>
      matchesIn(
        sources,
        /(?:\benv(?:\.|\[['"])|(?:\bget\w*(?:<\w+>)?|\benv)\(\s*['"])([A-Z][A-Z\d_]+)\b(?:['"][\])]?)?(\s*(?:\|\||\?\?)|(?<=['"]),)?/g,
      ).map(([, name, other]) => [name, other !== undefined]),
  },
  {
    name: 'read-by-destructuring',
    reason: 'Code takes several variables from process.env at once.',
    decide: (sources) =>
      matchesIn(sources, /\{([^{}]{1,2000})\}\s*=\s*process\.env\b/g)
        .flatMap(([, list]) => [...list.matchAll(/\b([A-Z][A-Z\d_]+)\b[^,=]*(=)?/g)])
        .map(([, name, other]) => [name, other !== undefined]),
  },
  {
    name: 'read-by-schema',
    reason: 'Schemas of zod, Joi and envalid list the variables as keys.',
    decide: (sources) =>
      matchesIn(
        sources,
        /^[ \t]*([A-Z][A-Z\d_]+): *((?:\w+\s*\.|str\(|url\(|host\(|port\(|\{\s*type:).*)/gm,
      ).map(([, name, rest]) => [name, hasWord(wordsIn(rest), 'default optional')]),
  },
]

/** Returns the variables that the code reads, and whether each has a default wherever it is read. */
export function variablesRead(sources: Sources): ReadonlyMap<string, boolean> {
  const read = new Map<string, boolean>()
  for (const [name, hasDefault] of collected(READS, sources))
    read.set(name, hasDefault && read.get(name) !== false)
  return read
}

/** Matches a variable that is the whole first argument of a call, or the whole value of a field. */
const ARGUMENT =
  /(?:(\w+)\s*\.)?(\w+)[(:]\s*(?:`\$\{)?process\.env\.(\w+)(?:\}`)?!?\s*(?:[,)}|?]|as\b)(?!\s*process\.env)/g

/** The server that a call connects to, given the names of the call: with and without its object. */
export const CALLS: readonly Decision<{ names: readonly string[]; servers: readonly Found[] }, Found>[] = [
  {
    name: 'call-of-client',
    reason: 'A variable that a client gets as its URL may have any name.',
    decide: ({ names, servers }) =>
      servers.find(({ kind }) => kind.calls?.some((call) => names.includes(call))),
  },
  {
    name: 'call-of-any-sql',
    reason: 'Sequelize and the field connectionString work with each SQL server.',
    decide: ({ names, servers }) =>
      names.includes('Sequelize') || names.includes('connectionString')
        ? servers.find(({ kind }) => isSql(kind))
        : undefined,
  },
]

/** Returns the variables that the code gives to a client as its URL, with their servers. */
export const urlsRead = (sources: Sources, servers: readonly Found[]): ReadonlyMap<string, Found> =>
  new Map(
    matchesIn(sources, ARGUMENT).flatMap(([, object, call, name]) => {
      const server = decided(CALLS, { names: [call, `${object}.${call}`], servers })
      return server === undefined ? [] : [[name, server] as const]
    }),
  )
