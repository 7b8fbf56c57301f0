import { concealSecrets } from '../../runs/secrets/conceal.js'

/**
 * Returns a path as an argument of a command that users can paste into a shell.
 *
 * In POSIX shells, nothing between single quotes is special. On Windows, the shell is unknown. Both cmd and PowerShell accept double quotes,
 * but PowerShell replaces `$name` and backticks in them, so paths with these characters are quoted for PowerShell only. In cmd, `%name%` is
 * replaced even within quotes if the variable exists.
 */
export function quotedPath(path: string, platform: NodeJS.Platform = process.platform): string {
  // Git Bash removes backslashes, and Node accepts slashes on Windows too.
  const slashed = platform === 'win32' ? path.replaceAll('\\', '/') : path
  // A dash at the beginning would make it an option.
  return quoted(path.startsWith('-') ? `./${slashed}` : slashed, platform)
}

/** Returns a regular expression that matches exactly these texts in this order, as an argument of a command. */
export function quotedPattern(
  texts: readonly string[],
  platform: NodeJS.Platform = process.platform,
): string {
  // escape-string-regexp writes each dash as `\x2d`, which makes a printed title hard to read.
  const escaped = texts.map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/[\r\n]/g, '\\s'))
  // A dash at the beginning would make it an option.
  const pattern = escaped.join('.*').replace(/^-/, '\\-')
  // These characters cannot be quoted safely for every shell on Windows, so the pattern accepts any character instead.
  return quoted(platform === 'win32' ? pattern.replace(/\\?["$%`“”„]/g, '.') : pattern, platform)
}

/** Returns any other text as an argument of a command. */
export function quoted(text: string, platform: NodeJS.Platform = process.platform): string {
  const concealed = concealSecrets(text)
  // The shell puts the values of secrets in again.
  if (platform !== 'win32' && concealed !== text)
    return `"${concealed.replace(/(\$\{\w+\})|["$`\\]/g, (special, reference?: string) => reference ?? `\\${special}`)}"`
  if (platform !== 'win32') return /^[\w./@:=+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
  if (/^[\w./:+-]+$/.test(text)) return text
  if (/[$`“”„]/.test(text)) return `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`
  // Backslashes are special only before a quote.
  return `"${text.replace(/\\+$/, '$&$&')}"`
}
