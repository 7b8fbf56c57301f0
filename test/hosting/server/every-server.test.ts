import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { Server } from 'seedbed/server'
import { root } from '../../../scripts/entries.mjs'

const folders = readdirSync(join(root, 'servers'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== 'common')
  .map(({ name }) => name)

const text = (...path: string[]): string => {
  const file = join(root, 'servers', ...path)
  return existsSync(file) ? readFileSync(file, 'utf8') : ''
}

it.each(folders)('servers/%s runs the suite of all servers', (folder) => {
  expect(text(folder, 'test/suite.test.ts')).toMatch(/^ *serverSuite\(/m)
})

const SECTIONS = ['Without a scenario', 'Options', 'What a crash loses', 'Checks', 'Clients', 'Limits']

it.each(folders)(
  'the page of servers/%s has the usual sections, and names all options and variables',
  async (folder) => {
    const page = text(folder, 'README.md')
    const headings = Array.from(page.matchAll(/^## (.*)$/gm), ([, heading]) => heading)
    expect(headings.filter((heading) => SECTIONS.includes(heading))).toEqual(SECTIONS)
    const exported = Object.values((await import(`../../../servers/${folder}/index.ts`)) as object)
    const servers = exported.filter((one): one is Server<object> => 'definition' in Object(one))
    expect(servers).not.toEqual([])
    for (const { definition } of servers) {
      const variables = Object.keys(definition.env?.('host', {}) ?? {})
      for (const name of [...Object.keys(definition.options), ...variables])
        expect(page).toContain(`\`${name}\``)
    }
  },
)
