// Compiles each TypeScript block of the pages against the declarations of the packed tarball, in one run of the compiler.
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { pathsBelow } from '../host.js'
import { files } from '../snippets.js'
import { BLOCK, CONTEXTS, MODULES } from './page-contexts.js'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

const pages = [
  ...files(),
  ...['examples', 'labs'].flatMap((folder) =>
    pathsBelow(join(root, folder)).map((path) => `${folder}/${path}`),
  ),
].filter((path) => path.endsWith('.md') && !path.includes('node_modules'))

/** Returns the blocks of a page. One that follows a sentence such as "Save this as `pay.ts`:" has that name, so that others can import it. */
function listBlocks(page: string): { page: string; name: string; code: string }[] {
  const text = readFileSync(join(root, page), 'utf8').replaceAll('\r', '')
  return Array.from(text.matchAll(/^```(?:ts|typescript)\n([^]*?)^```$/gm), ({ 1: code, index }) => {
    const before = text.slice(0, index)
    const saved = /(?:Save this as|Create) `([\w.-]+\.ts)`:\s*$/.exec(before.slice(-100))?.[1]
    return { page, name: saved ?? `line-${before.split('\n').length}.ts`, code }
  })
}

it('each TypeScript block of the pages compiles in strict mode, and inferred types reject mistakes', async () => {
  const blocks = pages.flatMap(listBlocks)
  expect(blocks.length).toBeGreaterThan(150)
  const unused = new Set(CONTEXTS)
  for (const { page, name, code } of blocks) {
    const context = CONTEXTS.find((one) => one[0] === page && code.includes(one[1]))
    if (context !== undefined) unused.delete(context)
    const around = context?.[2] ?? ''
    const whole = around.includes(BLOCK) ? around.replace(BLOCK, () => code) : code + around
    mkdirSync(join(project.folder, page), { recursive: true })
    project.write(`${page}/${name}`, `${whole}\nexport {}\n`)
  }
  expect([...unused]).toEqual([])
  for (const [path, text] of Object.entries(MODULES)) project.write(path, text)
  project.write('inferred.mts', readFileSync(`${root}test/e2e/fixtures/types/inferred.mts`, 'utf8'))
  // A block with a mistake shows that the compiler has read the files, and has found the declarations.
  project.write('README.md/control.ts', "import { seconds } from 'seedbed'\nseconds('1')\n")
  const compilerOptions = {
    ...{ strict: true, noEmit: true, module: 'nodenext', target: 'es2023', skipLibCheck: true },
    ...{ types: ['node'], typeRoots: [join(root, 'node_modules/@types')] },
  }
  project.write('tsconfig.json', JSON.stringify({ compilerOptions }))
  const { text } = await project.shell(`node ${join(root, 'node_modules/typescript-7/bin/tsc')}`)
  expect(text, 'Correct the block. For a fragment, declare what it leaves out in page-contexts.ts').toMatch(
    /^README\.md\/control\.ts.*TS2345.*\s*$/,
  )
})
