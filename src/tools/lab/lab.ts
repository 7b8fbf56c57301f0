import { InputError, rejectUnknownFields, invalidValue } from '../../engine/input/index.js'
import type { ProcessFactory } from '../../engine/kernel/index.js'
import type { Scenario } from '../../runs/scenario/index.js'

/** One property of a solution. It gives all of its points or none. @public */
export interface Property {
  /** A short name, such as `one vote in a term`. */
  readonly name: string
  /** A whole number above 0. */
  readonly points: number
  /** The rule that a solution without this property breaks, as a sentence, with its place in the paper. */
  readonly rule: string
  /**
   * Creates the scenario that tests the property with these servers. A `conversation` is such a function. Or a list of parts that must all
   * hold, such as the properties of an earlier lab: the result then has the rule of the first broken part.
   */
  readonly test: ((server: ProcessFactory) => Scenario) | readonly Part[]
  /** The number of seeds to run. Default: 3. */
  readonly seeds?: number
  /** Whether the seeds are 0, 1, 2, … with every secret, so that the result does not depend on luck. Default: false. */
  readonly publicSeeds?: boolean
  /** The name of a `sometimes` state. If no seed reaches it, the property is undecided, and the solution gets no grade. Default: none. */
  readonly reaches?: string
  /** The name of a `sometimes` state that every correct solution reaches. If no seed does, the property is lost. Default: none. */
  readonly requires?: string
  /** The name of a `sometimes` state that is the only aim. The first seed that reaches it passes, and violations do not count. Default: none. */
  readonly seeks?: string
  /** Returns the part of a server that a violation concerns, as text. The result then names the method that changed it last. */
  readonly shows?: (server: any) => string
  /** The fields that the task names. Default: those of the lab. */
  readonly fields?: Lab['fields']
}

/** One of several tests of a property. Missing fields are those of the property. @public */
export type Part = Pick<
  Property,
  'test' | 'seeds' | 'publicSeeds' | 'reaches' | 'requires' | 'seeks' | 'shows'
> & {
  readonly rule?: string
}

/** A part of a lab, with its properties in the order in which a student should solve them. @public */
export interface Stage {
  readonly name: string
  readonly properties: readonly Property[]
}

/** A wrong solution, which shows that the properties detect a mistake. @public */
export interface Mistake {
  /** The class with the mistake. */
  readonly server: ProcessFactory
  /** The names of the properties that it must lose. */
  readonly loses: readonly string[]
  /** The properties that it loses with some seeds, and that are not run. It must keep all others. Default: none. */
  readonly mayLose?: readonly string[]
}

/** For the staff of a course: tests the lab itself. @public */
export interface Staff {
  /** A solution that gets all points. */
  readonly solution: ProcessFactory
  readonly mistakes: Readonly<Record<string, Mistake>>
}

/** An exercise with a rubric. @public */
export interface Lab {
  readonly name: string
  /** A summary on one line, for lists. */
  readonly summary: string
  /** The file that students write, such as `raft.ts`. */
  readonly file: string
  /** The name of the class that the file exports. */
  readonly solution: string
  readonly stages: readonly Stage[]
  /** The modules that a solution may import, in addition to its own files. Default: `seedbed`, `seedbed/check` and `seedbed/explore`. */
  readonly imports?: readonly string[]
  /** The types of messages that conversations know. If a solution loses one and has sent another type, the result says so. Default: any type. */
  readonly messages?: readonly string[]
  /** The fields that the task names. If a solution loses a property and lacks one of them, the result names that field instead of the rule. */
  readonly fields?: {
    /** The fields of messages, by their `type`. `entries.term` is a field of `entries`, or of each of its elements, unless that is null. */
    readonly messages?: Readonly<Record<string, readonly string[]>>
    /** Returns the forms of the answer to a request, such as `[['result'], ['notLeader']]`. An empty list allows any answer. */
    readonly answers?: (request: any) => readonly (readonly string[])[]
    /** The fields of the class that checks read. */
    readonly server?: readonly string[]
  }
  /** Loads the solution and the mistakes of the staff. */
  readonly staff?: () => Promise<Staff>
}

const known: Record<keyof Lab, true> = {
  name: true,
  summary: true,
  file: true,
  solution: true,
  stages: true,
  imports: true,
  messages: true,
  fields: true,
  staff: true,
}

/**
 * Defines a lab.
 *
 * @throws InputError for an unknown field, a missing part or a property that is defined twice
 * @public
 */
export function lab(definition: Lab): Lab {
  rejectUnknownFields('lab', definition, known)
  const { name, stages } = definition
  for (const field of ['name', 'summary', 'file', 'solution'] as const)
    if (typeof definition[field] !== 'string' || definition[field] === '')
      throw invalidValue(`lab.${field}`, 'a string', definition[field])
  if (!Array.isArray(stages) || stages.length === 0)
    throw invalidValue('lab.stages', 'an array of one or more stages', stages)
  const names = new Set<string>()
  for (const property of propertiesOf(definition)) {
    if (names.has(property.name))
      throw new InputError('lab.stages', `the lab "${name}" has two properties named "${property.name}"`)
    names.add(property.name)
    checkProperty(property)
    if (!Number.isInteger(property.points) || property.points <= 0)
      throw invalidValue(`${property.name}.points`, 'a positive integer', property.points)
  }
  const defined = withFieldsInProperties(definition)
  const { staff } = defined
  if (staff !== undefined) for (const property of propertiesOf(defined)) staffByProperty.set(property, staff)
  return defined
}

const staffByProperty = new WeakMap<Property, Lab['staff']>()

/** Returns the `staff` of the lab that has this property. */
export const getStaffOf = (property: Property): Lab['staff'] => staffByProperty.get(property)

function withFieldsInProperties(definition: Lab): Lab {
  const { fields, stages } = definition
  if (fields === undefined) return definition
  rejectUnknownFields('lab.fields', fields, { messages: true, answers: true, server: true })
  const withFields = (stage: Stage): Stage => ({
    ...stage,
    properties: stage.properties.map((property) => ({ fields, ...property })),
  })
  return { ...definition, stages: stages.map(withFields) }
}

const fieldsOfProperty: Record<keyof Property, true> = {
  name: true,
  points: true,
  rule: true,
  test: true,
  seeds: true,
  publicSeeds: true,
  reaches: true,
  requires: true,
  seeks: true,
  shows: true,
  fields: true,
}

/** @throws InputError for an unknown field, or if the property would give its points without a run */
export function checkProperty(
  property: Part & { readonly name?: string },
  field = property.name ?? 'property',
): void {
  rejectUnknownFields(field, property, fieldsOfProperty)
  const { test, seeds = 1 } = property
  if (!(Number.isInteger(seeds) && seeds > 0))
    throw invalidValue(`${field}.seeds`, 'a positive integer', seeds)
  if (typeof test === 'function') return
  if (!Array.isArray(test) || test.length === 0)
    throw invalidValue(`${field}.test`, '(server) => scenario(…), or an array of one or more parts', test)
  for (const [i, part] of (test as readonly Part[]).entries()) checkProperty(part, `${field}.test[${i}]`)
}

/** Returns the properties of all stages, in order. @public */
export function propertiesOf({ stages }: Pick<Lab, 'stages'>): Property[] {
  return stages.flatMap(({ properties }) => properties)
}
