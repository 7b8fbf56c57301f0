import { concealSecrets } from './secrets/conceal.js'

/** Prints a warning to the console, in Node or a browser. Use it only if there is no result object to add the warning to. */
export const warn = (sentence: string): void => printWarning(`seedbed: ${sentence}`)

/** Prints a whole warning to the console, without secrets. */
export function printWarning(text: string): void {
  const host = globalThis as { readonly console?: { warn(text: string): void } }
  host.console?.warn(concealSecrets(text))
}

/** Appends a warning's stable id, such as `[single-thread]`, which users can look up in docs/reference/warnings.md. */
export const appendWarningCode = (code: string, message: string): string => `${message} [${code}]`
