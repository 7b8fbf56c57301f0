import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { readFailureFile } from '../../files/stored-failures.js'
import { assertWritableFile, writeWhole } from '../../files/write-whole.js'
import { openPage } from '../demo/open-page.js'
import { Exit } from '../exit-code.js'
import { print } from '../output/print.js'
import { studioPage } from './studio-page.js'

/** The options of `seedbed studio`. */
export interface StudioArguments {
  readonly out?: string
  /** False with `--no-open`. */
  readonly open: boolean
}

/** Writes the studio with a failure or a scenario in it, and opens it in the browser. */
export function openStudio(file: string | undefined, { out, open }: StudioArguments): Exit {
  if (out !== undefined) assertWritableFile(out, '--out')
  const given = file === undefined ? undefined : contentOf(file)
  const page = readFileSync(studioPage(), 'utf8')
  const path = resolve(out ?? join(mkdtempSync(join(tmpdir(), 'seedbed-')), 'studio.html'))
  writeWhole(
    path,
    given === undefined ? page : page.replace('<main>', () => `${embeddedGiven(given)}\n<main>`),
  )
  print(`page to open: ${path}`)
  if (open && process.stdout.isTTY && process.env.CI === undefined) openPage(path)
  return Exit.passed
}

/** What the page opens with. `studio/page/main.ts` reads it. */
interface Given {
  readonly failure?: string
  readonly code?: string
}

function contentOf(file: string): Given {
  if (/\.[cm]?[jt]s$/.test(file)) return { code: textOf(file) }
  const { file: source, program, goPackage, test } = readFailureFile(file).reference
  if (test !== undefined)
    throw new InputError(
      file,
      'the studio cannot load a test; export its scenario from a module, or use seedbed replay with --report',
    )
  if ((program ?? goPackage) !== undefined)
    throw new InputError(
      file,
      'the studio cannot run programs; use seedbed replay with --report to see this run',
    )
  return { failure: textOf(file), ...(source !== undefined && { code: textOf(source) }) }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    throw new InputError(file, `it cannot be read: ${(error as Error).message}`)
  }
}

const embeddedGiven = (given: Given): string =>
  `<script type="application/json" id="given">${JSON.stringify(given).replaceAll('<', '\\u003c')}</script>`
