// The files of the packed tarball.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { inject } from 'vitest'
import { pathsBelow } from '../host.js'

export const installed = join(inject('project'), 'node_modules/seedbed')
export const published = pathsBelow(installed)
/** Returns the text of a file. Long strings in CommonJS continue on the next line, and are joined. */
export const text = (file: string) => readFileSync(join(installed, file), 'utf8').replaceAll('\\\n', '')
