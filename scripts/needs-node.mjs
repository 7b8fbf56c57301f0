// Lets the entries that need Node load src/tools/system/needs-node.ts before anything else. An import in their sources would not do: the
// bundler puts it behind those of shared chunks.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { buildSync } from 'esbuild'
import { entries } from './entries.mjs'

/** These entries need Node too, although they have a copy in CommonJS. */
const CAMPAIGNS = ['seedbed/test', 'seedbed/campaign']

/** @param {string} out Folder of the build. */
export function refuseOtherHosts(out) {
  const entryPoints = ['src/tools/system/needs-node.ts']
  const refusing = entries().filter(({ needsNode, specifier }) => needsNode || CAMPAIGNS.includes(specifier))
  for (const [format, extension, line] of /** @type {const} */ ([
    ['esm', 'js', 'import "../needs-node.js";'],
    ['cjs', 'cjs', '"use strict";require("../needs-node.cjs");'],
  ])) {
    buildSync({ entryPoints, format, bundle: true, outfile: `${out}/needs-node.${extension}` })
    for (const file of refusing.map(({ name }) => `${out}/${name}.${extension}`))
      if (existsSync(file)) writeFileSync(file, line + readFileSync(file, 'utf8'))
  }
}
