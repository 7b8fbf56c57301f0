import { concealSecrets } from '../../runs/secrets/conceal.js'
import { escapeForRunner } from './safe-error.js'

/** Prints a line about a test that asks for no change. */
export function printStatus(text: string): void {
  console.log(escapeForRunner(concealSecrets(text)))
}
