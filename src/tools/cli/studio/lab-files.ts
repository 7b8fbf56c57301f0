import { basename, dirname, resolve } from 'node:path'
import { propertiesOf } from 'seedbed/lab'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import type { LabFiles } from '../../lab/lab-files.js'
import { sourceOf } from '../lab/compile.js'
import { labFile, loadLab } from '../lab/labs.js'
import { importedFile } from '../lab/solution.js'
import { solutionFile } from '../lab/submissions.js'

/** Leaves out `import()`, with which a lab loads the solution of its staff. */
const RELATIVE_IMPORT = /\b(?:from|import|require\()\s*['"](\.{1,2}\/[^'"\n]*)['"]/g

/** Returns a function that reads a lab and a solution, with the files that they import. @throws InputError */
export async function labReader(
  name: string,
  given: string | undefined,
  property: string | undefined,
): Promise<() => LabFiles> {
  const file = labFile(name)
  const lab = await loadLab(file)
  const names = propertiesOf(lab).map((one) => one.name)
  if (property !== undefined && !names.includes(property))
    throw unknownWord('--only', property, names, 'a property of this lab')
  const solution = solutionFile(given, lab)
  if (statOf(solution) === undefined)
    throw new InputError(
      '',
      `there is no file ${solution}; "npx seedbed lab init ${name}" creates a first solution`,
    )
  return () => {
    const paths = [resolve(solution), resolve(file)]
    const files: LabFiles['files'][number][] = []
    // The loop adds items to the list that it reads.
    for (const path of paths) {
      const text = sourceOf(path)
      const imports: Record<string, number> = {}
      for (const [, specifier] of text.matchAll(RELATIVE_IMPORT)) {
        const found = importedFile(resolve(dirname(path), specifier))
        if (found !== undefined)
          imports[specifier] = paths.includes(found) ? paths.indexOf(found) : paths.push(found) - 1
      }
      files.push({ name: basename(path), text, imports })
    }
    return { files, solution: 0, lab: 1 }
  }
}
