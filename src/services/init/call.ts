import { relative, resolve, sep } from 'node:path'
import { fileAt } from './entry.js'
import type { Variables } from './env-files.js'
import { isFile, type Package } from './files.js'

/** The surroundings of a command. */
export interface Shell {
  readonly folder: string
  /** The variables that the command itself sets. */
  readonly env: Variables
  readonly envFiles: readonly string[]
  /** The variables that it can read in addition. */
  readonly outer: Variables
  /** The packages of the project. */
  readonly packages: readonly Package[]
  /** The scripts that have led to the command. */
  readonly scripts: readonly string[]
}

/** A command after all scripts and wrappers have been followed. */
export interface Call extends Shell {
  readonly text: string
  /** The file that Node runs. Undefined if it is no Node program, or is not installed. */
  readonly file: string | undefined
  readonly args: readonly string[]
  readonly preload: readonly string[]
  /** Whether this command of a tool runs in a simulation, unlike its others. */
  readonly isSimulated?: boolean
  /** The parts of its lines that give no call, such as a build or an alternative after `||`. */
  readonly dropped?: readonly string[]
}

/** One command of a line. */
export interface Command {
  /** The name of its program, without folder and version. */
  readonly name: string
  /** Its program as it is written. */
  readonly first: string
  readonly rest: readonly string[]
  readonly shell: Shell
  /** Returns the calls of another line, which the command starts. */
  readonly line: (text: string, shell: Shell) => Call[]
  /** Returns the calls of another command, which the command starts. */
  readonly follow: (words: readonly string[], shell: Shell) => Call[]
}

export const deeper = (shell: Shell, script: string): Shell => ({
  ...shell,
  scripts: [...shell.scripts, script],
})

/** Returns the call with which a command runs a file. */
export const callTo = ({ first, rest, shell }: Command, file: string | undefined, args = rest): Call => ({
  ...shell,
  text: [first, ...rest].join(' '),
  file,
  args: args.map((one) => sourceArgument(shell.folder, one)),
  preload: [],
})

/** Replaces the path of a file that has not been built by that of its source. */
function sourceArgument(folder: string, word: string): string {
  const [, option = '', path] = /^(--?[\w-]+=)?(.*\.[cm]?js)$/.exec(word) ?? []
  const file = path === undefined || isFile(resolve(folder, path)) ? undefined : fileAt(folder, path)
  return file === undefined ? word : option + relative(folder, file).replaceAll(sep, '/')
}
