/** Prints a warning where no result can carry it. Node and browsers both have a console. */
export function warn(sentence: string): void {
  const host = globalThis as { readonly console?: { warn(text: string): void } }
  host.console?.warn(`seedbed: ${sentence}`)
}

/** Appends the stable code under which docs/reference/warnings.md explains a warning. */
export const withCode = (code: string, message: string): string => `${message} [${code}]`
