import { sep } from 'node:path'

/** Makes the paths in a text relative to the working directory. */
export const withRelativePaths = (text: string): string => text.replaceAll(process.cwd() + sep, '')
