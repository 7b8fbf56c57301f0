import { propertiesOf } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { print, printJson } from '../output/print.js'
import { advise } from '../../files/advise.js'
import { formatTable } from '../output/table.js'
import type { LabArguments } from './arguments.js'
import { loadLab } from './labs.js'
import { createSeedSource } from './seeds.js'

/** Prints the private seeds, so that students can reproduce their grades. */
export async function revealSeeds(
  name: string,
  file: string,
  { seedsFrom: secret, json }: LabArguments,
): Promise<Exit> {
  if (secret === undefined) throw new InputError('--reveal', 'it needs the secret: --seeds-from SECRET')
  const seedOf = createSeedSource(secret)
  const seeds = propertiesOf(await loadLab(file)).map((one) => ({ name: one.name, seed: seedOf(one, 0) }))
  const command = advise.lab(name, { secret })
  const rows = seeds.map((one) => [one.name, String(one.seed)])
  if (json === true) printJson({ command, seeds })
  else
    print(
      `${formatTable(['property', 'first seed'], rows)}\n\n  Students get the same result with: ${command}`,
    )
  return Exit.passed
}
