import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'

/**
 * V8 puts two kinds of functions into its old generation at once: one that is written on the right of `object.field =`, and the getter of an object
 * literal. Such a function keeps its whole run in memory until the next full collection. Name the function first, and then assign it.
 */
function longLived(file: string): string[] {
  const source = ts.createSourceFile(
    file,
    readFileSync(join(root, file), 'utf8'),
    ts.ScriptTarget.Latest,
    true,
  )
  const found: string[] = []
  const visit = (node: ts.Node): void => {
    const isAssigned =
      (ts.isArrowFunction(node) || ts.isFunctionExpression(node)) &&
      ts.isBinaryExpression(node.parent) &&
      node.parent.operatorToken.kind === ts.SyntaxKind.EqualsToken &&
      !ts.isIdentifier(node.parent.left)
    if (isAssigned || (ts.isGetAccessor(node) && ts.isObjectLiteralExpression(node.parent))) found.push(file)
    ts.forEachChild(node, visit)
  }
  visit(source)
  return found
}

it('the engine creates no closures that V8 allocates in the old generation, where they would retain finished runs', () => {
  const files = ['src/engine', 'src/runs/run'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true })
      .filter((name) => String(name).endsWith('.ts'))
      .map((name) => `${folder}/${String(name).replaceAll('\\', '/')}`),
  )
  // The first is made once for a process, and the second only for a violation.
  expect(files.flatMap(longLived)).toEqual(['src/engine/kernel/macrotask.ts', 'src/runs/run/violations.ts'])
})
