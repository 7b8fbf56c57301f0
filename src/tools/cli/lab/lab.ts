import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { assertWritableFolder, statOf } from '../../files/write-whole.js'
import { print, printJson } from '../output/print.js'
import { advise } from '../../files/advise.js'
import { formatTable } from '../output/table.js'
import type { LabArguments } from './arguments.js'
import { resolveLabFile, listLabNames, loadLab, readStudentFiles } from './labs.js'

interface PositionalArguments {
  readonly lab: string | undefined
  readonly solution: string | undefined
  readonly folder: string | undefined
}

/** The options that each mode of `seedbed lab` accepts. */
const OPTIONS_BY_MODE = {
  'the list of labs': ['json'],
  'lab init': [],
  '--self-test': ['selfTest', 'secrets', 'seedsFrom', 'json'],
  '--grade': ['grade', 'out', 'workers', 'seedsFrom', 'json'],
  '--reveal': ['reveal', 'seedsFrom', 'json'],
  'judging a solution': ['watch', 'only', 'report', 'seedsFrom', 'json'],
} satisfies Record<string, (keyof LabArguments)[]>

export async function runLab(
  { lab, solution, folder }: PositionalArguments,
  options: LabArguments,
): Promise<Exit> {
  const begin = (job: keyof typeof OPTIONS_BY_MODE, extra?: string): void =>
    rejectUnusedOptions(job, options, extra)
  if (lab === undefined) {
    begin('the list of labs')
    return listLabs(options)
  }
  if (lab === 'init') {
    begin('lab init')
    return initLabFolder(solution, folder)
  }
  const file = resolveLabFile(lab)
  // An unset shell variable gives an empty secret, which would make the private seeds predictable.
  if (options.seedsFrom === '') throw new InputError('--seeds-from', 'the secret is empty; give any text')
  if (options.selfTest === true) {
    begin('--self-test', solution)
    return (await import('./self-test.js')).runSelfTest(file, options)
  }
  if (options.grade !== undefined) {
    begin('--grade', solution)
    return (await import('./grade.js')).gradeSubmissions(file, options.grade, options)
  }
  if (options.reveal === true) {
    begin('--reveal', solution)
    return (await import('./reveal.js')).revealSeeds(lab, file, options)
  }
  begin('judging a solution', folder)
  return (await import('./practise.js')).gradeOwnSolution({ name: lab, file, solution }, options)
}

/** @throws InputError for an option or argument that the job would ignore */
function rejectUnusedOptions(
  job: keyof typeof OPTIONS_BY_MODE,
  options: LabArguments,
  extra: string | undefined,
): void {
  if (extra !== undefined) throw new InputError('lab', `"${extra}" is one argument too many for ${job}`)
  const flag = (name: string): string => `--${name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`
  const allowed: readonly string[] = OPTIONS_BY_MODE[job]
  const other = Object.keys(options).find((name) => !allowed.includes(name))
  if (other === undefined) return
  const others = allowed.map(flag).filter((name) => name !== job)
  throw new InputError(flag(other), `it is not an option of ${job}, which has ${others.join(', ') || 'none'}`)
}

async function listLabs({ json }: LabArguments): Promise<Exit> {
  const labs: { name: string; summary: string; file: string }[] = []
  for (const name of listLabNames()) {
    const { summary, file } = await loadLab(resolveLabFile(name))
    labs.push({ name, summary, file })
  }
  const rows = labs.map(({ name, summary, file }) => [name, summary, file])
  if (json === true) printJson({ labs })
  else
    print(
      `${formatTable(['lab', 'what students build', 'in'], rows)}\n\n  begin with: ${advise.labInit('deliver-once')}`,
    )
  return Exit.passed
}

async function initLabFolder(lab: string | undefined, given: string | undefined): Promise<Exit> {
  if (lab === undefined) throw new InputError('lab init', `name a lab: ${listLabNames().join(', ')}`)
  const file = resolveLabFile(lab)
  const { name: folderOfLab, file: code } = await loadLab(file)
  const folder = given ?? folderOfLab
  assertWritableFolder(folder, 'lab init')
  const files = [...readStudentFiles(file)].map(([name, content]) => ({ to: join(folder, name), content }))
  const existing = files.find(({ to }) => statOf(to) !== undefined)
  if (existing !== undefined)
    throw new InputError('lab init', `${existing.to} exists already, and is not overwritten`)
  mkdirSync(folder, { recursive: true })
  for (const { to, content } of files) writeFileSync(to, content)
  print(`created ${files.map(({ to }) => to).join(', ')}\n`)
  print(`  read      ${join(folder, 'README.md')}`)
  print(`  then run  ${advise.lab(lab, { solution: join(folder, code), watch: true })}`)
  return Exit.passed
}
