// Tests with the outputs of earlier releases in test/released/.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { warm } from './command.js'

export const released = join(root, 'test/released')

const OF_SERVICES = ['init', 'races', 'node', 'go-test', 'maelstrom']

const optionsOf = (help: string): string[] => help.match(/^ {2}(?:-\w, )?--[\w-]+/gm) ?? []

/** Defines a test for each released page of help of the commands of this part. */
export function optionsSuite(part: 'core' | 'services'): void {
  const pages = ['help', 'help-924e5bdf', 'help-22554bad', 'help-2834dd13']
    .flatMap((folder) =>
      readdirSync(join(released, folder)).map((file) => [file.replace(/\.txt$/, ''), folder]),
    )
    .filter(([command]) => OF_SERVICES.includes(command) === (part === 'services'))

  describe('released: the command', () => {
    it.each(pages)('%s still has every option in %s', async (command, folder) => {
      const words = command === 'seedbed' ? [] : command.split('-')
      const { stdout } = await warm([...words, '--help'], released)
      const before = readFileSync(join(released, folder, `${command}.txt`), 'utf8')
      expect(optionsOf(stdout)).toEqual(expect.arrayContaining(optionsOf(before)))
    })
  })
}
