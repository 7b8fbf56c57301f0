import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { onTestFinished } from 'vitest'
import { type Chosen, type Project, projectIn } from '../../../src/services/init/project.js'
import { scenarioText } from '../../../src/services/init/scenario-text.js'

export type Files = Readonly<Record<string, string | Buffer | object>>

/** Returns a folder with these files, beside those of a package that starts server.js. */
export function folderWith(files: Files): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'init-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const all = {
    'package.json': { name: 'shop', scripts: { start: 'node server.js' } },
    'server.js': '',
    ...files,
  }
  for (const [name, content] of Object.entries(all)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(
      join(root, name),
      typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content),
    )
  }
  return root
}

/** Returns the project in a folder, and its scenario with single spaces. */
export async function read(root: string, chosen: Partial<Chosen> = {}): Promise<[Project, string]> {
  const local = (file: string): string => relative(root, file).replaceAll('\\', '/') || '.'
  const project = await projectIn(root, { programs: {}, ...chosen }, local)
  const visits = { requests: [], atLocalhost: false, duration: 10, expected: {}, command: 'init' }
  const text = scenarioText({ ...project, ...visits }, local)
  return [project, text.replace(/\s+/g, ' ').replace(/,( [}\]])/g, '$1')]
}

/** Returns the scenario for a project with these files. */
export const written = async (files: Files, chosen?: Partial<Chosen>): Promise<string> =>
  (await read(folderWith(files), chosen))[1]

/** Returns a package with these scripts and installed dependencies. Each dependency has a command. */
export const shop = (scripts: object, ...dependencies: string[]): Files => ({
  'package.json': {
    name: 'shop',
    scripts,
    dependencies: Object.fromEntries(dependencies.map((name) => [name, '1'])),
  },
  ...Object.fromEntries(
    dependencies.flatMap((name) => [
      [`node_modules/${name}/package.json`, { bin: 'cli.js' }],
      [`node_modules/${name}/cli.js`, ''],
    ]),
  ),
})

export const START = { start: 'node server.js' }

/** Returns a package with this example file and these dependencies. */
export const withEnv = (env: string, ...dependencies: string[]): Files => ({
  ...shop(START, ...dependencies),
  '.env.example': env,
})
