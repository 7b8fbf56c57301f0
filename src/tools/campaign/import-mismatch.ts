/** Programs under test load their imports without the test runner. This file checks whether the runner would resolve them to other files. */
import { existsSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { relative } from 'node:path'
import { appendWarningCode } from '../../engine/input/index.js'
import { isOfPackage } from '../system/loops.js'
import type { ProgramImport } from './hooks.js'

/** The RPC methods with which a vitest worker resolves imports. `resolve` exists from vitest 4 on. */
type VitestResolveRpc = Record<
  'resolve' | 'resolveId',
  (id: string, from: string, mode: 'ssr') => Promise<{ readonly id: string } | null>
>

/** Returns a warning about the first import that the test runner resolves to a different project file. The caller prepends the test's name. */
export async function findImportMismatch(imports: readonly ProgramImport[]): Promise<string | undefined> {
  const resolved = await Promise.all(imports.map((one) => resolveWithTestRunner(one).catch(() => undefined)))
  for (const [i, { id, files }] of imports.entries()) {
    const other = resolved[i]
    if (other === undefined || isOfPackage(other) || !existsSync(other)) continue
    if (!files.some((file) => !existsSync(file) || realpathSync(file) === realpathSync(other)))
      return appendWarningCode(
        'import-mismatch',
        `has a program that loads "${id}" from ${relative('', files[0])}, but the test runner would load ${relative('', other)}. Programs do not use the runner's aliases, conditions or mocks`,
      )
  }
  return undefined
}

/** Returns the file that the test runner would load for an import. */
export async function resolveWithTestRunner({
  from,
  id,
}: Pick<ProgramImport, 'from' | 'id'>): Promise<string | undefined> {
  const { rpc } = (Reflect.get(globalThis, '__vitest_worker__') ?? {}) as { readonly rpc?: VitestResolveRpc }
  // Outside vitest, use `createRequire`. Under jest it is jest's own version, which applies the configured module mappings.
  if (rpc === undefined) return createRequire(from).resolve(id)
  return (await rpc.resolve(id, from, 'ssr').catch(() => rpc.resolveId(id, from, 'ssr')))?.id
}
