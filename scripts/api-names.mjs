import { Converter } from 'typedoc'
import { entries } from './entries.mjs'

/**
 * A plugin of TypeDoc that names each module after its public entry: `check` instead of `src/checks/check`, and `index` for the root.
 *
 * @param {import('typedoc').Application} app
 */
export function load(app) {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    const names = new Map(entries().map(({ source, name }) => [source.replace(/(\/index)?\.ts$/, ''), name]))
    for (const entry of project.children ?? [])
      entry.name = (names.get(entry.name) ?? entry.name).replace(/\/index$/, '')
  })
}
