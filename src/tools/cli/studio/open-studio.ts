import { randomUUID } from 'node:crypto'
import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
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
  readonly lab?: string
  readonly only?: string
}

/** The data with which the page opens. `studio/page/address.ts` reads it. */
interface Given {
  readonly failure?: string
  readonly code?: string
  readonly play?: { readonly source: object }
  readonly watch?: { readonly script: string; readonly nonce: string }
}

/** The time between two looks for changed files, ms. */
const PAUSE = 200

/** Writes the studio with a failure, a scenario, a lesson or a solution in it, and opens it in the browser. */
export async function openStudio(
  file: string | undefined,
  { out, open, lab, only }: StudioArguments,
): Promise<Exit> {
  if (out !== undefined) assertWritableFile(out, '--out')
  if (only !== undefined && lab === undefined) throw new InputError('--only', 'it needs --lab')
  const readLab = lab !== undefined && (await (await import('./lab-files.js')).labReader(lab, file, only))
  const read = (): Given =>
    readLab
      ? { play: { source: { lab: readLab(), property: only } } }
      : file === undefined
        ? {}
        : contentOf(file)
  const given = read()
  const watch = given.play && out === undefined ? { script: 'source.js', nonce: randomUUID() } : undefined
  const path = resolve(out ?? join(mkdtempSync(join(tmpdir(), 'seedbed-')), 'studio.html'))
  writeWhole(path, pageWith({ ...given, watch }))
  print(`page to open: ${path}`)
  if (open && process.stdout.isTTY && process.env.CI === undefined) openPage(path)
  return watch === undefined ? Exit.passed : keepCurrent(join(dirname(path), watch.script), read)
}

function pageWith(given: Given): string {
  const page = readFileSync(studioPage(), 'utf8')
  const { nonce } = given.watch ?? {}
  // With this number, the page may load its script with the newest files, and nothing else may load any.
  const allowed =
    nonce === undefined
      ? page
      : page
          .replace("script-src 'unsafe-inline'", `script-src 'nonce-${nonce}'`)
          .replace('<script>', `<script nonce="${nonce}">`)
  return allowed.replace('<main>', () => `${embeddedGiven(given)}\n<main>`)
}

/** Rewrites a script whenever the files have changed, until the user ends the command. */
async function keepCurrent(script: string, read: () => Given): Promise<never> {
  print('the page follows your changes; Ctrl-C ends')
  for (let known = ''; ; await sleep(PAUSE)) {
    let source: object | undefined
    try {
      source = read().play?.source
    } catch {
      // An editor may remove a file while it saves it.
    }
    const text = source && `seedbedSource(${JSON.stringify(source)})`
    if (text !== undefined && text !== known) writeWhole(script, (known = text))
  }
}

function contentOf(file: string): Given {
  if (/\.[cm]?[jt]s$/.test(file)) {
    const code = textOf(file)
    return /\blesson\b[^'"]*['"]seedbed\/lab['"]/.test(code) ? { play: { source: { code } } } : { code }
  }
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
