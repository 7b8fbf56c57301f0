import { createRequire } from 'node:module'
import type * as GraphQL from 'graphql'

const require = createRequire(import.meta.url)
let loaded: typeof GraphQL | undefined

/** Returns the package `graphql`. Its first use takes about 100 ms, and must be outside a simulation. */
export const graphql = (): typeof GraphQL => (loaded ??= require('graphql') as typeof GraphQL)
