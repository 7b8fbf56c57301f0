// Finds imports by a search of the text, which takes a fraction of a second for the whole project. It may also find some in
// strings and comments. So it only selects files for the tools that parse them.
import { posix } from 'node:path'
import { entries } from './entries.mjs'

/** @typedef {Map<string, string[]>} Edges */

export const CODE = /\.[cm]?[jt]sx?$/

const IMPORT = /^(?![ \t]*(?:\*|\/\/)).*?\b(?:from|import|require)[\s(]*['"]((?:\.|seedbed)[^'"\n]*)['"]/gm

/**
 * Returns the files that each file imports, and those that import it.
 *
 * @param {Map<string, string>} sources - the text of each file, by its path from the root
 * @returns {{ imports: Edges, importers: Edges }}
 */
export function importGraph(sources) {
  const byName = new Map(entries().map(({ specifier, source }) => [specifier, source]))
  /** @type {Edges[]} */
  const [imports, importers] = [0, 1].map(() => new Map([...sources.keys()].map((file) => [file, []])))
  for (const [file, text] of sources)
    for (const [, name] of text.matchAll(IMPORT)) {
      const path = byName.get(name) ?? posix.join(posix.dirname(file), name)
      const target = [path, path.replace(/js$/, 'ts')].find((one) => sources.has(one))
      if (target === undefined) continue
      imports.get(file)?.push(target)
      importers.get(target)?.push(file)
    }
  return { imports, importers }
}

/** Returns the files on all cycles through a file. @param {string} file @param {{ imports: Edges, importers: Edges }} graph */
export function onCyclesWith(file, { imports, importers }) {
  const below = reached(file, imports)
  return below.has(file) ? [...reached(file, importers)].filter((one) => below.has(one)) : []
}

/** @param {string} file @param {Edges} edges */
function reached(file, edges) {
  const found = new Set(edges.get(file))
  // The loop also visits the files that it adds.
  for (const one of found) for (const next of edges.get(one) ?? []) found.add(next)
  return found
}
