// Fails if the reference in docs/api/ differs from the one that `npm run api:check` has written to build/api/.
import { readdirSync, readFileSync } from 'node:fs'
import { root } from './entries.mjs'

/** Returns the text of each page, by its path in the folder. @param {string} folder */
const pagesIn = (folder) =>
  new Map(
    readdirSync(root + folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.md'))
      .map((name) => [name, readFileSync(`${root}${folder}/${name}`, 'utf8')]),
  )

const [stored, current] = ['docs/api', 'build/api'].map(pagesIn)
const stale = [...new Set([...stored.keys(), ...current.keys()])].filter(
  (name) => stored.get(name) !== current.get(name),
)
if (stale.length > 0) {
  console.error(`These pages of docs/api/ are out of date: ${stale.join(', ')}. Run \`npm run fix\`.`)
  process.exitCode = 1
}
