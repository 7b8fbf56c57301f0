/** Changes a project after its start has failed. */
import { sep } from 'node:path'
import type { InputError } from '../../engine/input/index.js'
import { mapValues } from '../requests/index.js'
import { PLACEHOLDER } from './env-files.js'
import { nameOf } from './files.js'
import type { Hints, Project } from './project.js'
import { wordsIn } from './rules.js'
import type { Declared, SetUpProgram } from './scenario-text.js'
import type { Survey } from './survey.js'
import { partOf } from './variable-names.js'

/** Returns the project without the cause of a failed set-up step, or without that step. Returns undefined for other errors. */
export function afterFailedStep(project: Project, { field, message }: InputError): Project | undefined {
  const [, name, index] = /^programs\.(.*)\.setUp\[(\d+)\]$/.exec(field) ?? []
  if (name === undefined) return withSchema(project, message)
  const repaired = withMissingVariables(project, new Map([[name, message]]))
  if (repaired !== undefined) return repaired
  const steps = project.programs[name].setUp!
  const failed = steps.filter(({ isDisabled }) => isDisabled !== true)[Number(index)]
  if (failed.isOptional !== true && project.withSql !== undefined) return withSqlInstead(project)
  // The steps after a migration need its tables.
  const lost = failed.isOptional === true ? [failed] : steps.slice(steps.indexOf(failed))
  const setUp = steps.map((step) => (lost.includes(step) ? { ...step, isDisabled: true } : step))
  const note = `a step of \`setUp\` is commented out: ${message.replace(/^\S+ /, '').replaceAll(process.cwd() + sep, '')}`
  return withProgram(project, name, { setUp }, note)
}

/** Creates the schema that SQL migrations miss. Their tool creates that of its own table first. */
function withSchema(project: Project, error: string): Project | undefined {
  const name = /schema ("[\w-]+") does not exist/.exec(error)?.[1]
  const first = `CREATE SCHEMA IF NOT EXISTS ${name}`
  if (name === undefined || project.companions.some(({ text }) => text.includes(first))) return undefined
  const afterSql: Project['afterSql'] = (others) => project.afterSql([...others, first])
  return afterSql([]).some(({ text }) => text.includes(first))
    ? { ...project, afterSql, companions: afterSql([]) }
    : undefined
}

/** Returns projects that each give one unset variable the URL of a database to which no program has connected. Names of URLs come first. */
export function withAddresses(project: Project, contacted: Survey['contacted']): Project[] {
  const url = [...project.urls].find(([server]) => !contacted.has(server))?.[1]
  const isUrl = (variable: string): number =>
    Number(wordsIn(variable).some((word) => partOf([word]) === 'url'))
  return [...(url === undefined ? [] : project.hints)].flatMap(([name, hints]) =>
    hints.unset
      .toSorted((a, b) => isUrl(b) - isUrl(a))
      .slice(0, 3)
      .flatMap((one) => [
        // A program may only demand a host before it connects to its database.
        ...(partOf(wordsIn(one)) === 'host' ? [withMissingVariables(project, new Map([[name, one]]))!] : []),
        withVariables(project, name, { [one]: url! }, `${name} finds its database by ${one}`),
      ]),
  )
}

/** Returns the project with its SQL migrations in place of the steps that were to apply them. Such a step often starts a native tool. */
export function withSqlInstead({ withSql = [], ...project }: Project): Project {
  const stepsOf = ({ setUp = [] }: Declared, isOptional: boolean): SetUpProgram[] =>
    setUp.filter((step) => Boolean(step.isOptional) === isOptional)
  const dropped = Object.values(project.programs).flatMap((one) => stepsOf(one, false))
  const names = [...new Set(dropped.map(({ file }) => nameOf(file)))].join(', ')
  return {
    ...project,
    programs: mapValues(project.programs, (one) => ({ ...one, setUp: stepsOf(one, true) })),
    companions: project.companions.map((one) => withSql.find(({ name }) => name === one.name) ?? one),
    notes: [
      ...project.notes,
      `${names} does not create the tables in the simulation, so \`schema\` has the SQL migrations instead`,
    ],
  }
}

function withProgram(
  project: Project,
  name: string,
  changes: Partial<Declared & { hints: Hints }>,
  note: string,
): Project {
  const { hints, ...options } = changes
  return {
    ...project,
    programs: { ...project.programs, [name]: { ...project.programs[name], ...options } },
    hints: hints ? new Map(project.hints).set(name, hints) : project.hints,
    notes: [...project.notes, note],
  }
}

/** Gives variables of a program a value, so that they no longer count as unset. */
function withVariables(project: Project, name: string, values: Declared['env'] & {}, note: string): Project {
  const env = { ...project.programs[name].env, ...values }
  const hints = project.hints.get(name)!
  const unset = hints.unset.filter((one) => !(one in values))
  return withProgram(project, name, { env, hints: { ...hints, unset } }, note)
}

/** Replaces a program that has ended without an error and without opening a port, as after an outdated Dockerfile. Returns undefined if there is none. */
export function withOtherStart(project: Project, { finished, allPorts }: Survey): Project | undefined {
  for (const [name, hints] of project.hints) {
    const { otherStart } = hints
    if (otherStart === undefined || !finished.has(name) || allPorts.get(name)?.size) continue
    const note = `${nameOf(project.programs[name].file)} ends without opening a port, so ${name} runs ${nameOf(otherStart.file)}`
    const changes = { args: [], preload: [], ...otherStart, hints: { ...hints, otherStart: undefined } }
    return withProgram(project, name, changes, note)
  }
  return undefined
}

const VALUES: Readonly<Record<string, string>> = {
  url: 'http://localhost:3000',
  host: 'localhost',
  port: '3000',
}

/**
 * Invents values for the variables that the code reads, that have no value, and that a failed program has named. Replaces placeholders and short secrets that it has refused. Returns undefined if there are none.
 *
 * @param complaints - the output of failed programs, by name
 */
export function withMissingVariables(
  project: Project,
  complaints: ReadonlyMap<string, string>,
): Project | undefined {
  for (const [name, output] of complaints) {
    const hints = project.hints.get(name)!
    const words = new Set(output.split(/\W+/))
    const missing = hints.unset.filter((one) => words.has(one))
    const { env = {} } = project.programs[name]
    const refused = Object.keys(env).flatMap((one) => {
      const wanted = wantedFor(one, env[one], output)
      return wanted === undefined ? [] : [[one, wanted] as const]
    })
    const values = [
      ...missing.map((one) => [one, VALUES[partOf(wordsIn(one)) ?? ''] ?? PLACEHOLDER] as const),
      ...refused,
    ]
    if (values.length === 0) continue
    const note =
      missing.length > 0
        ? `${name} has failed without ${missing.join(', ')}, so \`env\` has invented values`
        : `${name} has refused values of variables, so \`env\` has ${refused.map((one) => one.join('=')).join(', ')}`
    return withVariables(project, name, Object.fromEntries(values), note)
  }
  return undefined
}

/** Returns a value of the kind that an error asks for after the name of a variable: a longer text, or for a placeholder the first of a list, a URL, an address or a number. */
function wantedFor(name: string, value: string, output: string): string | undefined {
  // The complaint ends where that about the next variable begins.
  const text = output
    .split(/\b(?=(?!(?:URL|NOT)\b)[A-Z][A-Z\d_]{2,}\b)/)
    .filter((part) => /^\w+/.exec(part)?.[0] === name)
    .map((part) => part.slice(name.length, 200).split('}')[0])
    .join('\n')
  const least = Number(/(?:at least|fewer than|>=) ?(\d{1,3}) character/.exec(text)?.[1])
  if (value.length < least && !value.includes('${')) return PLACEHOLDER.padEnd(least, '0')
  if (value !== PLACEHOLDER) return undefined
  const listed = /(?:one of|expected|choices|values:)[^\w\n]+([\w.-]+)\\?['"]? ?[|,](?! received)/i.exec(
    text,
  )?.[1]
  if (listed !== undefined) return listed
  if (/\bur[il]\b/i.test(text)) return VALUES.url
  if (/\bemail\b/i.test(text)) return 'seedbed@example.com'
  return /\b(number|integer|nan)\b/i.test(text) ? '10' : undefined
}
