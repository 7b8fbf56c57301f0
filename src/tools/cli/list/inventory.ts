import type { Mutant, Parameters, Scenario } from 'seedbed'
import { buildModel } from 'seedbed/explore'
import { explorables, mutants, scenarios } from 'seedbed/scenarios'
import { unknownWord } from '../../../engine/input/index.js'
import { colour, print, printJson } from '../output/print.js'
import { formatLabel } from '../output/layout.js'
import { wrapWords } from '../output/table.js'

/** A scenario in the list. */
export interface ListedScenario {
  readonly scenario: string
  readonly summary: string
  readonly parameters: Parameters
  /** The allowed values of parameters that accept only certain values. */
  readonly choices: NonNullable<Scenario['choices']>
  readonly checks: readonly string[]
  /** The checks that apply only to the built-in implementations, unless a variant enables them. */
  readonly conformanceRules: readonly string[]
  readonly sometimes: readonly string[]
  /** Properties that your own servers must share with those of the scenario. */
  readonly reliesOn: readonly string[]
}

/** A model in the list. */
export interface ListedModel {
  readonly model: string
  readonly summary: string
  readonly parameters: Parameters
  readonly properties: readonly string[]
  readonly variants: readonly string[]
}

/** The mutants of a protocol. */
export interface MutantFamily {
  readonly family: string
  readonly mutants: readonly Mutant[]
}

/** The contents of the package, or the selected part. */
export interface Inventory {
  readonly scenarios: readonly ListedScenario[]
  readonly models: readonly ListedModel[]
  readonly families: readonly MutantFamily[]
}

/**
 * Returns all contents of the package, or the scenarios, models and families of mutants with these names.
 *
 * @throws InputError for an unknown name
 */
export function collectInventory(names: readonly string[]): Inventory {
  const all: Inventory = {
    scenarios: scenarios.map((scenario) => {
      const { name, summary, parameters, choices = {} } = scenario
      const { checks, sometimes = [], reliesOn = {} } = scenario.options(parameters)
      const { messages = [], also = [] } = reliesOn
      return {
        scenario: name,
        summary,
        parameters,
        choices,
        checks: getNames(checks),
        conformanceRules: getNames(checks.filter(({ kind }) => kind === 'conformance')),
        sometimes: getNames(sometimes),
        reliesOn: [...messages.map((type) => `messages of type ${type}`), ...also],
      }
    }),
    models: explorables.map((explorable) => {
      const { name, summary, variants } = explorable
      const { model, parameters } = buildModel(explorable)
      return {
        model: name,
        summary,
        parameters,
        properties: getNames(model.properties),
        variants: getNames(variants),
      }
    }),
    families: [...new Set(mutants.map(({ family }) => family))].map((family) => ({
      family,
      mutants: mutants.filter((mutant) => mutant.family === family),
    })),
  }
  return names.length === 0 ? all : filterInventory(all, names)
}

function filterInventory(all: Inventory, names: readonly string[]): Inventory {
  const known = [
    ...all.scenarios.map(({ scenario }) => scenario),
    ...all.models.map(({ model }) => model),
    ...all.families.map(({ family }) => family),
  ]
  for (const name of names)
    if (!known.includes(name))
      throw unknownWord('name', name, known, 'a scenario, a model or a protocol with mutants')
  return {
    scenarios: all.scenarios.filter(({ scenario }) => names.includes(scenario)),
    models: all.models.filter(({ model }) => names.includes(model)),
    families: all.families.filter(({ family }) => names.includes(family)),
  }
}

function getNames(those: readonly { readonly name: string }[]): string[] {
  return those.map(({ name }) => name)
}

const WIDTH = 80

/** Prints all details of the selected items. */
export function printDetails({ scenarios, models, families }: Inventory): void {
  for (const {
    scenario,
    summary,
    parameters,
    choices,
    checks,
    conformanceRules,
    sometimes,
    reliesOn,
  } of scenarios)
    printItem(scenario, summary, parameters, {
      choices: Object.entries(choices).map(([name, values]) => `${name}=${values.join('|')}`),
      checks: checks.filter((name) => !conformanceRules.includes(name)),
      rules: conformanceRules,
      reaches: sometimes,
      'relies on': reliesOn,
    })
  for (const { model, summary, parameters, properties, variants } of models)
    printItem(`${model} (explore)`, summary, parameters, { checks: properties, variants })
  for (const { family, mutants } of families) {
    print(colour.bold(`${family} (mutants)`))
    print()
    for (const { name, difficulty, scenario, summary, caughtBy, source } of mutants) {
      print(`  ${colour.bold(name)} · ${difficulty} · ${scenario} · ${caughtBy}`)
      for (const line of wrapWords([...summary.split(' '), ...`(${source})`.split(' ')], WIDTH - 4))
        print(`    ${line}`)
    }
    print()
  }
}

function printItem(
  name: string,
  summary: string,
  parameters: Parameters,
  parts: Readonly<Record<string, readonly string[]>>,
): void {
  const defaults = Object.entries(parameters).map(([key, value]) => `${key}=${value}`)
  print(colour.bold(name))
  for (const line of wrapWords(summary.split(' '), WIDTH - 4)) print(`  ${line}`)
  printLabelledList('set', defaults)
  for (const [part, names] of Object.entries(parts))
    printLabelledList(
      part,
      names.map((one, i) => (i < names.length - 1 ? `${one},` : one)),
    )
  print()
}

function printLabelledList(part: string, words: readonly string[]): void {
  wrapWords(words, WIDTH - 14).forEach((line, i) => print(`${formatLabel(i === 0 ? part : '')}${line}`))
}

/**
 * Prints all details of the named items, or of all items if there are no names.
 *
 * @throws InputError for an unknown name
 */
export function printInventory(names: readonly string[], json: boolean): void {
  const found = collectInventory(names)
  if (!json) return printDetails(found)
  found.scenarios.forEach(printJson)
  found.models.forEach(printJson)
  for (const { family, mutants } of found.families)
    printJson({ family, mutants: mutants.map(({ name }) => name) })
}
