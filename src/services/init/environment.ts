import { dirname, join, relative, sep } from 'node:path'
import type { Call } from './call.js'
import { PLACEHOLDER, type Variables } from './env-files.js'
import { isFolder } from './files.js'
import type { Start } from './programs.js'
import type { User } from './servers.js'
import type { Given } from './variable-files.js'
import type { Setting } from './variable-owners.js'
import { rewritten } from './variables.js'

export interface Program extends Start, User, Given {}

export const isNext = ({ text }: Pick<Call, 'text'>): boolean => text.split(' ')[0] === 'next'

/** Returns the option `env` of a program. */
export function environmentOf(
  program: Program,
  all: readonly Program[],
  { kinds, servers }: Pick<Setting, 'kinds' | 'servers'>,
): Variables {
  const { variables: given, hidden, referring, sources, call, dependencies } = program
  const neighbours = all
    .filter((other) => other !== program)
    .map(({ name, service, variables }) => ({
      name,
      service,
      port: Number(variables.get('PORT')) || undefined,
    }))
  // A server may be set up with a value, such as the name of a bucket. It cannot read a private one.
  const isSetUp = (name: string): boolean =>
    servers.some(({ kind }) => {
      const project = {
        variables: [[name, PLACEHOLDER] as const],
        databases: [],
        sql: [],
        command: '',
        note() {},
      }
      return JSON.stringify(kind.options?.(project) ?? {}).includes(PLACEHOLDER)
    })
  // The program reads the private values that no rule has changed from their files.
  const own = [...rewritten({ given, kinds, servers, neighbours, dependencies }, sources)].flatMap(
    ([name, value]) => {
      if (referring.has(name) && given.get(name) === value && !isSetUp(name))
        return [[name, referring.get(name)!] as const]
      const database = /\/\$\{\w+\}(?=\?|$)/.exec(referring.get(name) ?? '')?.[0]
      const text = database === undefined ? value : value.replace(`/${PLACEHOLDER}`, () => database)
      return hidden.get(name) === value ? [] : [[name, text] as const]
    },
  )
  // A developer's shell has no NODE_ENV, which most programs take as development.
  const mode = hidden.has('NODE_ENV') || isNext(call) ? [] : [['NODE_ENV', 'development'] as const]
  return new Map([...mode, ...hoistedFor(call.folder), ...own])
}

/** Returns the NODE_PATH with which the commands that pnpm installs find the dependencies of other packages. */
function hoistedFor(folder: string, above = folder): (readonly [string, string])[] {
  const hoisted = join(above, 'node_modules/.pnpm/node_modules')
  if (isFolder(hoisted)) return [['NODE_PATH', relative(folder, hoisted).replaceAll(sep, '/')]]
  return dirname(above) === above ? [] : hoistedFor(folder, dirname(above))
}

/** Returns the variables of `env` whose values the files of the project do not give. */
export const inventedIn = ({ variables, referring }: Program, env: Variables): Record<string, string> =>
  Object.fromEntries(
    [...env].filter(([name, value]) => value !== (referring.get(name) ?? variables.get(name))),
  )
