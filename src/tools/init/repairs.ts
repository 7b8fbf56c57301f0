/** Changes a project after its start has failed. */
import type { InputError } from '../../engine/input/index.js'
import { PLACEHOLDER } from './env-files.js'
import type { Project } from './project.js'
import { wordsIn } from './rules.js'
import { partOf } from './variable-names.js'

/** Returns the project without the cause of a failed set-up step, or without that step. Returns undefined for other errors. */
export function afterFailedStep(project: Project, { field, message }: InputError): Project | undefined {
  const [, name, index] = /^programs\.(.*)\.setUp\[(\d+)\]$/.exec(field) ?? []
  if (name === undefined) return undefined
  const repaired = withMissingVariables(project, new Map([[name, message]]))
  if (repaired !== undefined) return repaired
  const steps = project.programs[name].setUp!
  const failed = steps.filter(({ isDisabled }) => isDisabled !== true)[Number(index)]
  // The steps after a migration need its tables.
  const lost = failed.isOptional === true ? [failed] : steps.slice(steps.indexOf(failed))
  const setUp = steps.map((step) => (lost.includes(step) ? { ...step, isDisabled: true } : step))
  const note = `a step of \`setUp\` is commented out: ${message.replace(/^\S+ /, '').replaceAll(`${process.cwd()}/`, '')}`
  return {
    ...project,
    programs: { ...project.programs, [name]: { ...project.programs[name], setUp } },
    notes: [...project.notes, note],
  }
}

const VALUES: Readonly<Record<string, string>> = {
  url: 'http://localhost:3000',
  host: 'localhost',
  port: '3000',
}

/**
 * Invents values for the variables that the code reads, that have no value, and that a failed program has named. Returns undefined if there are none.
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
    if (missing.length === 0) continue
    const values = missing.map((one) => [one, VALUES[partOf(wordsIn(one)) ?? ''] ?? PLACEHOLDER] as const)
    const program = project.programs[name]
    return {
      ...project,
      programs: {
        ...project.programs,
        [name]: { ...program, env: { ...program.env, ...Object.fromEntries(values) } },
      },
      hints: new Map(project.hints).set(name, {
        ...hints,
        unset: hints.unset.filter((one) => !words.has(one)),
      }),
      notes: [
        ...project.notes,
        `${name} has failed without ${missing.join(', ')}, so \`env\` has invented values`,
      ],
    }
  }
  return undefined
}
