import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { assertWritableFolder, statOf } from '../../files/write-whole.js'
import { print, printJson } from '../output/print.js'
import { quotedPath } from '../../files/quoted.js'
import { table } from '../output/table.js'
import type { LabArguments } from './arguments.js'
import { labFile, labNames, loadLab, studentFiles } from './labs.js'

interface Given {
  readonly lab: string | undefined
  readonly solution: string | undefined
  readonly folder: string | undefined
}

/** The options that each mode of `seedbed lab` accepts. */
const JOBS = {
  'the list of labs': ['json'],
  'lab init': [],
  '--self-test': ['selfTest', 'secrets', 'seedsFrom', 'json'],
  '--grade': ['grade', 'out', 'workers', 'seedsFrom', 'json'],
  '--reveal': ['reveal', 'seedsFrom', 'json'],
  'judging a solution': ['watch', 'only', 'report', 'seedsFrom', 'json'],
} satisfies Record<string, (keyof LabArguments)[]>

export async function runLab({ lab, solution, folder }: Given, options: LabArguments): Promise<Exit> {
  const begin = (job: keyof typeof JOBS, extra?: string): void => refuseOthers(job, options, extra)
  if (lab === undefined) {
    begin('the list of labs')
    return listLabs(options)
  }
  if (lab === 'init') {
    begin('lab init')
    return init(solution, folder)
  }
  const file = labFile(lab)
  // An unset shell variable gives an empty secret, which would make the private seeds predictable.
  if (options.seedsFrom === '') throw new InputError('--seeds-from', 'the secret is empty; give any text')
  if (options.selfTest === true) {
    begin('--self-test', solution)
    return (await import('./self-test.js')).selfTest(file, options)
  }
  if (options.grade !== undefined) {
    begin('--grade', solution)
    return (await import('./grade.js')).grade(file, options.grade, options)
  }
  if (options.reveal === true) {
    begin('--reveal', solution)
    return (await import('./reveal.js')).reveal(lab, file, options)
  }
  begin('judging a solution', folder)
  return (await import('./practise.js')).practise({ name: lab, file, solution }, options)
}

/** @throws InputError for an option or argument that the job would ignore */
function refuseOthers(job: keyof typeof JOBS, options: LabArguments, extra: string | undefined): void {
  if (extra !== undefined) throw new InputError('lab', `"${extra}" is one argument too many for ${job}`)
  const flag = (name: string): string => `--${name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`
  const allowed: readonly string[] = JOBS[job]
  const other = Object.keys(options).find((name) => !allowed.includes(name))
  if (other === undefined) return
  const others = allowed.map(flag).filter((name) => name !== job)
  throw new InputError(flag(other), `it is not an option of ${job}, which has ${others.join(', ') || 'none'}`)
}

async function listLabs({ json }: LabArguments): Promise<Exit> {
  const labs: { name: string; summary: string; file: string }[] = []
  for (const name of labNames()) {
    const { summary, file } = await loadLab(labFile(name))
    labs.push({ name, summary, file })
  }
  const rows = labs.map(({ name, summary, file }) => [name, summary, file])
  if (json === true) printJson({ labs })
  else
    print(
      `${table(['lab', 'what students build', 'in'], rows)}\n\n  begin with: npx seedbed lab init deliver-once`,
    )
  return Exit.passed
}

async function init(lab: string | undefined, given: string | undefined): Promise<Exit> {
  if (lab === undefined) throw new InputError('lab init', `name a lab: ${labNames().join(', ')}`)
  const file = labFile(lab)
  const { name: folderOfLab, file: code } = await loadLab(file)
  const folder = given ?? folderOfLab
  assertWritableFolder(folder, 'lab init')
  const files = [...studentFiles(file)].map(([name, content]) => ({ to: join(folder, name), content }))
  const existing = files.find(({ to }) => statOf(to) !== undefined)
  if (existing !== undefined)
    throw new InputError('lab init', `${existing.to} exists already, and is not overwritten`)
  mkdirSync(folder, { recursive: true })
  for (const { to, content } of files) writeFileSync(to, content)
  print(`created ${files.map(({ to }) => to).join(', ')}\n`)
  print(`  read      ${join(folder, 'README.md')}`)
  print(`  then run  npx seedbed lab ${quotedPath(lab)} ${quotedPath(join(folder, code))} --watch`)
  return Exit.passed
}
