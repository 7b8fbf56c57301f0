import { readFileSync } from 'node:fs'
import { root } from './entries.mjs'

const notices = readFileSync(`${root}THIRD-PARTY-NOTICES.md`, 'utf8')

/**
 * The libraries that the build copies into `dist/`: package names, and scopes such as `@noble`. The headings of THIRD-PARTY-NOTICES.md list them,
 * so none is bundled without its licence.
 */
export const bundledLibraries = (notices.match(/^## .*/gm) ?? []).flatMap((heading) =>
  [...heading.matchAll(/`([^`]+)`/g)].map(([, name]) => name),
)

/** @type {{ peerDependenciesMeta: object }} */
const manifest = JSON.parse(readFileSync(`${root}package.json`, 'utf8'))

/** The packages that the published code loads from the user's project. Tools do not find them, because package.json has no `peerDependencies`. */
export const optionalPeers = Object.keys(manifest.peerDependenciesMeta)
