import escapeStringRegexp from 'escape-string-regexp'

/** Returns the line in which the code of a solution declares a method; undefined if there is none. */
export function findMethodLine(code: string, method: string): number | undefined {
  const modifiers = '(?:(?:async|private|protected|public|override|readonly)\\s+)*'
  const declared = new RegExp(`^\\s*${modifiers}${escapeStringRegexp(method)}\\s*[(<=]`)
  return code.split(/\r\n?|\n/).findIndex((text) => declared.test(text)) + 1 || undefined
}
