import { execFile } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Reference } from '../files/reference.js'

/** The module that exports a scenario, as a path or `import.meta.url`, and the name of the export if there are several. @public */
export type Home = string | { readonly file: string; readonly export?: string }

const IMPORTED = /\b(?:from|import|require\()\s*['"](\.{1,2}\/[^'"]+)['"]/g
const ENDINGS = ['', '.ts', '.mts', '.js', '.mjs', '.cjs', '/index.ts', '/index.js']

/** Returns the modules from which `seedbed replay` may load a scenario: the given one, or those that the test file imports. */
export function candidateModules(name: string, testFile: string, given: Home | undefined): Reference[] {
  if (typeof given === 'object')
    return [{ file: located(given.file, testFile), ...(given.export && { member: given.export }) }]
  const files = given === undefined ? importedBy(testFile) : [located(given, testFile)]
  // If a module exports several scenarios, the name selects one.
  return files.flatMap((file) => [{ file }, { file, member: name }])
}

function importedBy(testFile: string): string[] {
  const text = readFileSync(testFile, 'utf8')
  return [...text.matchAll(IMPORTED)].flatMap(([, path]) => {
    // `./ring.js` may mean `./ring.ts`.
    const paths = [path, path.replace(/\.([cm]?)js$/, '.$1ts')]
    const files = paths.flatMap((one) => ENDINGS.map((ending) => resolve(dirname(testFile), one + ending)))
    return files.find((one) => existsSync(one) && statSync(one).isFile()) ?? []
  })
}

function located(file: string, testFile: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : resolve(dirname(testFile), file)
}

/** Returns whether `seedbed replay` reproduces a failure file exactly. It runs the command in a separate process. */
export function replays(failureFile: string, testFile: string): Promise<boolean> {
  return new Promise((done) => {
    const main = join(dirname(createRequire(testFile).resolve('seedbed/package.json')), 'dist/cli/main.js')
    execFile(process.execPath, [main, 'replay', resolve(failureFile), '--json'], (_failed, stdout) => {
      const { reproduced, sameDigest } = parsed(stdout)
      done(reproduced === true && sameDigest === true)
    })
  })
}

function parsed(text: string): { readonly reproduced?: boolean; readonly sameDigest?: boolean } {
  try {
    return JSON.parse(text) as object
  } catch {
    return {}
  }
}
