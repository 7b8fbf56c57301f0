import { judge, type Lab, propertiesOf, type Mistake, type Property } from 'seedbed/lab'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { alignBuiltIns } from '../../lab/newer-built-ins.js'
import { isInputError } from '../../files/bad-input.js'
import { Exit } from '../exit-code.js'
import { colour, print, printJson } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatCliError } from '../sentence.js'
import type { LabArguments } from './arguments.js'
import { loadLab } from './labs.js'
import { createSeedSource } from './seeds.js'

const DEFAULT_SECRET_COUNT = 3

/** Checks with several secrets that the reference solution gets all points, and that each wrong solution fails exactly the intended properties. */
export async function runSelfTest(file: string, options: LabArguments): Promise<Exit> {
  alignBuiltIns()
  const lab = await loadLab(file)
  if (lab.staff === undefined)
    throw new InputError('--self-test', `the lab "${lab.name}" has no solution of the staff`)
  const { solution, mistakes } = await lab.staff()
  const properties = propertiesOf(lab)
  for (const [name, mistake] of Object.entries(mistakes)) assertKnownProperties(name, mistake, properties)
  const { secrets: count = DEFAULT_SECRET_COUNT, seedsFrom, json } = options
  const secrets = Array.from({ length: count }, (_, index) => `secret ${index + 1}`)
  if (seedsFrom !== undefined) secrets[0] = seedsFrom
  const all: [string, Mistake][] = [
    ['solution', { server: solution, loses: [] }],
    ...Object.entries(mistakes),
  ]
  const subjects: { name: string; loses: readonly string[]; differences: string[] }[] = []
  const progress = new Progress()
  for (const [name, mistake] of all) {
    const differences: string[] = []
    for (const secret of secrets) {
      progress.show(() => `  ${name}, ${secret}`)
      differences.push(...(await findUnexpectedVerdicts(mistake, lab, secret)))
    }
    progress.clear()
    subjects.push({ name, loses: mistake.loses, differences })
    if (json !== true) printSolutionResult(name, mistake.loses, differences)
  }
  const right = subjects.filter(({ differences }) => differences.length === 0).length
  if (json === true) printJson({ lab: lab.name, secrets: count, subjects })
  else
    print(`\n  ${right} of ${subjects.length} as intended, with ${count} secret${count > 1 ? 's' : ''} each`)
  return right === subjects.length ? Exit.passed : Exit.failed
}

function assertKnownProperties(
  name: string,
  { loses, mayLose = [] }: Mistake,
  properties: readonly Property[],
): void {
  const names = properties.map((property) => property.name)
  const unknown = [...loses, ...mayLose].find((one) => !names.includes(one))
  if (unknown !== undefined)
    throw unknownWord(`the mistake "${name}"`, unknown, names, 'a property of this lab')
}

async function findUnexpectedVerdicts(
  { server, loses, mayLose = [] }: Mistake,
  lab: Lab,
  secret: string,
): Promise<string[]> {
  const differences: string[] = []
  for (const property of propertiesOf(lab).filter(({ name }) => !mayLose.includes(name))) {
    const { name } = property
    const options = { seedOf: createSeedSource(secret), explain: false, staff: lab.staff }
    const { verdict, message } = await judge(property, server, options).catch((error: unknown) => {
      if (isInputError(error)) throw error
      return { verdict: undefined, message: formatCliError(error) }
    })
    if (verdict === undefined || verdict === 'undecided')
      differences.push(`${secret}: "${name}" is not judged: ${message}`)
    if (verdict === 'pass' && loses.includes(name)) differences.push(`${secret}: it keeps "${name}"`)
    if (verdict === 'fail' && !loses.includes(name))
      differences.push(`${secret}: it loses "${name}": ${message}`)
  }
  return differences
}

function printSolutionResult(name: string, loses: readonly string[], differences: readonly string[]): void {
  const mark = differences.length === 0 ? colour.green('✓') : colour.red('✗')
  print(`  ${mark} ${name.padEnd(48)}${loses.length === 0 ? 'all points' : `loses ${loses.join(', ')}`}`)
  for (const difference of differences) print(`      ${difference}`)
}
