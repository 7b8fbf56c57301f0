// Lets the entries that need Node load src/tools/system/needs-node.ts before anything else. An import in their sources would not do: the
// bundler puts it behind those of shared chunks. Also writes the files that load these entries outside a test runner's sandbox.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parse } from 'acorn'
import { buildSync } from 'esbuild'
import { entries } from './entries.mjs'

/** These entries need Node too, although they have a copy in CommonJS. */
const CAMPAIGNS = ['seedbed/test', 'seedbed/campaign']

/**
 * Loads an ES module with Node's own `require`. That of jest cannot, and a copy in CommonJS would make the package too large.
 * The last line gives the functions of a test in jest's sandbox the simulated clocks too.
 */
const BY_NODE = `"use strict";require("../needs-node.cjs");
const { createRequire } = require("node:vm").runInThisContext("process").getBuiltinModule("node:module");
module.exports = createRequire(__filename)("./code.js");
require("node:vm").runInThisContext("globalThis")[Symbol.for("seedbed.route-sandbox")]?.(globalThis);
`

/**
 * Returns the ES entry for a module with these exports. In a sandbox it takes the same way out as `require`, because programs run in
 * Node's main realm. The copy that the sandbox has loaded then stays unused: a conditional import would need a top-level `await`.
 *
 * @param {string[]} names
 */
const byImport = (names) => `import "../needs-node.js";
import * as code from "./code.js";
function leaveSandbox() {
  const main = process.getBuiltinModule("node:vm").runInThisContext("globalThis");
  if (main === globalThis) return undefined;
  const loaded = main.process.getBuiltinModule("node:module").createRequire(import.meta.url)("./code.js");
  main[Symbol.for("seedbed.route-sandbox")]?.(globalThis);
  return loaded;
}
export const { ${names.join(', ')} } = leaveSandbox() ?? code;
`

/** @param {string} text An ES module of the bundler, which lists all its exports by name. */
const listExports = (text) =>
  parse(text, { ecmaVersion: 'latest', sourceType: 'module' }).body.flatMap((node) => {
    if (node.type === 'ExportAllDeclaration') throw new Error('an entry that needs Node cannot use export *')
    return node.type === 'ExportNamedDeclaration'
      ? node.specifiers.map(({ exported }) => text.slice(exported.start, exported.end))
      : []
  })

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
  // Vite divides the package into chunks of its own, and may run one of them before the first line of the entry.
  for (const name of readdirSync(out).filter((one) => /^chunk-.*\.js$/.test(one))) {
    const text = readFileSync(`${out}/${name}`, 'utf8')
    if (/^var \w+ = createRequire/m.test(text))
      writeFileSync(`${out}/${name}`, `import "./needs-node.js";${text}`)
  }
  for (const { name, needsNode, specifier } of refusing) {
    if (!needsNode || specifier === 'seedbed/vitest') continue
    const folder = `${out}/${name.replace(/\/index$/, '')}`
    const text = readFileSync(`${folder}/index.js`, 'utf8')
    writeFileSync(`${folder}/code.js`, text)
    writeFileSync(`${folder}/index.js`, byImport(listExports(text)))
    writeFileSync(`${folder}/require.cjs`, BY_NODE)
  }
}
