import { createRequire } from 'node:module'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { fieldsOf, firstFile, isFile, packageIn, settingsIn, stringsIn, readText } from './files.js'

const ENDINGS = ['', '.js', '.ts', '.mjs', '.cjs', '.mts', '.cts', '/index.js', '/index.ts']

/** Returns the file that Node would run for a path. If it belongs to a build that does not exist, returns its source. */
export function fileAt(folder: string, written: string): string | undefined {
  const parts = written.split('/').filter(Boolean)
  // An absolute path names a folder of the container, such as /app.
  const paths = written.startsWith('/') ? parts.map((_, i) => parts.slice(i).join('/')) : [written]
  return paths
    .map((path) => resolve(folder, path))
    .flatMap((path) => [path, ...sourcesOf(folder, path)])
    .flatMap((path) => [...ENDINGS.map((ending) => path + ending), path.replace(/\.([cm]?)js$/, '.$1ts')])
    .find(isFile)
}

function sourcesOf(folder: string, path: string): string[] {
  const tsconfig = join(folder, 'tsconfig.json')
  const text = isFile(tsconfig) ? readText(tsconfig) : ''
  const option = (name: string): string[] =>
    new RegExp(`^[^/\\n]*"${name}"\\s*:\\s*"([^"]*)"`, 'm').exec(text)?.slice(1) ?? []
  const inside = [...option('outDir'), 'dist', 'build', 'lib', 'out']
    .map((out) => relative(resolve(folder, out), path))
    .filter((rest) => !rest.startsWith('..'))
  const roots = [...option('rootDir'), 'src', '.']
  return [
    ...inside.flatMap((rest) => roots.map((root) => resolve(folder, root, rest))),
    // In a monorepo, dist/apps/api/main comes from apps/api/src/main, and apps/api/dist/main too.
    ...inside.map((rest) => resolve(folder, dirname(rest), 'src', basename(rest))),
    resolve(folder, relative(folder, path).replace(/(?<=[\\/])(dist|build)([\\/]src)?(?=[\\/])/, 'src')),
  ]
}

/** Returns the folder of an installed package. */
export function installedAt(folder: string, name: string): string | undefined {
  const own = join(folder, 'node_modules', name)
  if (isFile(join(own, 'package.json'))) return own
  return dirname(folder) === folder ? undefined : installedAt(dirname(folder), name)
}

/** Returns the file of a command that a dependency installs, such as `knex`. */
export function commandFile(folder: string, command: string): string | undefined {
  for (const name of [command, ...packageIn(folder).installed]) {
    const at = installedAt(folder, name)
    if (at === undefined) continue
    const { bin } = settingsIn(join(at, 'package.json'))
    const [file] = stringsIn(
      basename(name) === command && typeof bin === 'string' ? bin : fieldsOf(bin)[command],
    )
    if (file !== undefined) return fileAt(at, file)
  }
  return undefined
}

/** Returns the file of a module that `node --require` names. */
export function moduleFile(folder: string, name: string): string | undefined {
  if (/^[./]/.test(name)) return fileAt(folder, name)
  try {
    return createRequire(folder + sep).resolve(name)
  } catch {
    return undefined
  }
}

/** Returns the file that `nest start` runs. */
export function nestFile(folder: string, app: string | undefined): string | undefined {
  const all = settingsIn(join(folder, 'nest-cli.json'))
  const { sourceRoot, entryFile } = { ...all, ...fieldsOf(fieldsOf(all.projects)[app ?? '']) }
  return fileAt(folder, `${stringsIn(sourceRoot)[0] ?? 'src'}/${stringsIn(entryFile)[0] ?? 'main'}`)
}

/** Returns the first program of a configuration of PM2. The file is not run. */
export function pm2File(folder: string, file: string): string | undefined {
  const script = /\bscript["']?\s*:\s*["']?([^\s"',]+)/.exec(readText(file))?.[1]
  return script === undefined ? undefined : fileAt(folder, script)
}

/** Returns the server of a standalone build of Next.js. In a monorepo, the build repeats the path of the package. */
export function standaloneServer(folder: string): string | undefined {
  const parts = folder.split(sep)
  const inner = [0, 1, 2, 3].map((depth) => parts.slice(parts.length - depth))
  return firstFile(
    folder,
    inner.map((path) => join('.next/standalone', ...path, 'server.js')),
  )
}

/** Returns the command of `prisma db seed`; an empty one if there is none. The configuration is not run. */
export function prismaSeed(folder: string): string {
  const names = ['prisma.config', '.config/prisma'].flatMap((name) => ENDINGS.map((ending) => name + ending))
  const config = firstFile(folder, names)
  const configured = config && /^(?!\s*\/\/).*?\bseed\s*:\s*(['"`])(.*)\1/m.exec(readText(config))?.[2]
  return configured ?? stringsIn(fieldsOf(settingsIn(join(folder, 'package.json')).prisma).seed)[0] ?? ''
}
