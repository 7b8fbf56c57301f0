import { dirname, join } from 'node:path'
import { isInside, nameOf, parsed, sizeOf, textOf } from '../documents.js'
import { type Fields, fieldsOf } from '../operation.js'
import { written } from '../styles.js'
import { LOCAL, PRODUCTION } from '../words/files.js'

const FILES = ['http-client.env.json', 'http-client.private.env.json']

/**
 * Returns the variables of the local environment for a `.http` file. Its files are beside it, or in the nearest folder above it within the service.
 * Private values replace public ones.
 */
export function environmentNear(file: string, service: string): [string, string][] {
  const folder = dirname(file)
  const paths = FILES.map((name) => join(folder, name))
  if (paths.every((path) => sizeOf(path) === undefined))
    return dirname(folder) !== folder && isInside(dirname(folder), [service])
      ? environmentNear(folder, service)
      : []
  const [open, secret] = paths.map((path) =>
    sizeOf(path) === undefined ? {} : fieldsOf(parsed(nameOf(path), textOf(path))),
  )
  const names = Object.keys({ ...open, ...secret }).filter((key) => key !== '$shared')
  const chosen = names.find((key) => LOCAL.isIn(key)) ?? names[0] ?? ''
  // The secrets of production are of no use in a simulation.
  const parts = [
    open.sharedRun,
    secret.sharedRun,
    open[chosen],
    PRODUCTION.isIn(chosen) ? {} : secret[chosen],
  ]
  return parts.flatMap((part) => flat(fieldsOf(part), ''))
}

/** Returns each value, and the members of objects by names such as `user.name`. */
const flat = (fields: Fields, prefix: string): [string, string][] =>
  Object.entries(fields).flatMap(([key, value]) => [
    [prefix + key, value === null ? '' : written(value)],
    ...flat(fieldsOf(value), `${prefix}${key}.`),
  ])
