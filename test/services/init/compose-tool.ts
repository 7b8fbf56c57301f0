/** Reads a project with `docker-compose config` and with seedbed, into one form. */
import { spawnSync } from 'node:child_process'
import { join, posix, resolve } from 'node:path'
import { parse } from 'shell-quote'
import { composeFilesIn, servicesIn } from '../../../src/services/init/compose.js'
import { VariableFiles } from '../../../src/services/init/variable-files.js'

/** `config` needs no daemon. It gets no variables of the shell, and the address of a socket that does not exist. */
const compose = (root: string, ...args: string[]) =>
  spawnSync('docker-compose', args, {
    cwd: root,
    encoding: 'utf8',
    env: {
      PATH: process.env.PATH,
      PWD: root,
      HOME: process.env.HOME,
      DOCKER_CONFIG: root,
      DOCKER_HOST: `unix://${join(root, 'none.sock')}`,
    },
  })

export const hasCompose = compose(import.meta.dirname, 'version').status === 0

const sorted = (texts: readonly string[]): string[] => [...new Set(texts)].sort()
const given = (pairs: object = {}): object =>
  Object.fromEntries(Object.entries(pairs).filter(([, value]) => value !== null))

/** Returns the services that start; undefined if Compose refuses the project. */
export function ofCompose(root: string): Record<string, object> | undefined {
  const { status, stdout } = compose(root, 'config', '--format', 'json')
  if (status !== 0) return undefined
  // Its output is a compose file again, with escaped dollar signs.
  const { services, secrets } = JSON.parse(stdout.replaceAll('$$', '$'))
  const entries = Object.entries<any>(services ?? {}).map(([name, { build, ...one }]) => [
    name,
    {
      image: one.image ?? '',
      build: build && [
        build.context,
        resolve(build.context, build.dockerfile ?? 'Dockerfile'),
        build.target,
        build.dockerfile_inline,
        given(build.args),
      ],
      entrypoint: one.entrypoint ?? undefined,
      command: one.command ?? undefined,
      workingDir: one.working_dir,
      environment: one.environment ?? {},
      ports: sorted(
        (one.ports ?? []).map(
          ({ published, target }: any) => `${Number.parseInt(published) || target}:${target}`,
        ),
      ),
      volumes: sorted(
        (one.volumes ?? []).map(
          ({ type, source, target }: any) =>
            `${type === 'bind' ? resolve(source) : ''}:${posix.resolve(target)}`,
        ),
      ),
      secrets: sorted(
        (one.secrets ?? []).map(
          ({ source, target = source }: any) =>
            `${secrets[source].file ?? ''}:${posix.resolve('/run/secrets', target)}`,
        ),
      ),
    },
  ])
  return Object.fromEntries(entries)
}

const wordsOf = (line: string | undefined): unknown[] | undefined =>
  line === undefined
    ? undefined
    : parse(line, (name) => `$${name}`).map((part) =>
        typeof part === 'object' && 'pattern' in part ? part.pattern : part,
      )

/** Compose leaves a name without a value to the shell. seedbed has no shell, so it keeps the value of an `env_file`. */
const leftToShell = (expected: any): object =>
  Object.fromEntries(Object.entries(expected?.environment ?? {}).filter(([, value]) => value === null))

export function ofSeedbed(root: string, expected: Record<string, object>): Record<string, object> {
  const files = composeFilesIn(root)
  const variables = new VariableFiles(root, undefined, files)
  const services = servicesIn(files, variables).filter(({ isOptional }) => !isOptional)
  const entries = services.map((one) => [
    one.name,
    {
      image: one.image,
      build: one.build && [
        one.build.context,
        one.build.dockerfile,
        one.build.target,
        one.build.inline,
        Object.fromEntries(one.build.args!),
      ],
      entrypoint: wordsOf(one.entrypoint),
      command: wordsOf(one.command),
      workingDir: one.workingDir,
      environment: { ...Object.fromEntries(variables.ofContainer(one)), ...leftToShell(expected[one.name]) },
      ports: sorted(one.ports.map(({ published, target }) => `${published}:${target}`)),
      volumes: sorted(one.volumes.map(({ source, target }) => `${source}:${target}`)),
      secrets: sorted(one.secrets.map(({ source, target }) => `${source}:${target}`)),
    },
  ])
  return Object.fromEntries(entries)
}
