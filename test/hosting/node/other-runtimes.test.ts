import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { maelstrom, programs } from 'seedbed/node'
import { runnable } from '../../../src/hosting/maelstrom/settings.js'

const folder = mkdtempSync(join(tmpdir(), 'other-runtimes-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
writeFileSync(join(folder, 'deno.json'), '{ "imports": { "@std/json": "jsr:@std/json@1" } }')

let files = 0
function fileWith(code: string, extension = '.mjs'): string {
  const file = join(folder, `${++files}${extension}`)
  writeFileSync(file, code)
  return file
}

const inMaelstrom = (code: string, extension?: string) =>
  run(
    scenario({
      name: 'echo',
      ...maelstrom(fileWith(code, extension), { workload: 'echo', nodes: 1, requests: 1 }),
      duration: 100,
    }),
    { seed: 1 },
  )

const asService = (code: string) =>
  run(scenario({ name: 'app', servers: programs({ app: fileWith(code) }), duration: 100, checks: [] }), {
    seed: 1,
  })

const ECHO = `
const { createInterface } = await import('node:readline')
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line)
  const answer = { type: body.type + '_ok', echo: body.echo, in_reply_to: body.msg_id }
  console.log(JSON.stringify({ src: dest, dest: src, body: answer }))
}`

const refusal = (found: string, runtime: string): unknown =>
  expect.objectContaining({
    name: 'InputError',
    message: expect.stringMatching(
      `${found}.*\\. seedbed runs programs for Node, not for ${runtime}\\. \\w`,
    ) as unknown,
  })

const FOREIGN = [
  ['for await (const chunk of Deno.stdin.readable);', 'uses the global Deno \\(.*mjs:1\\)', 'Deno'],
  ['setTimeout(() => Bun.stdout.writer(), 5)', 'uses the global Bun', 'Bun'],
  ['for await (const line of console);', 'reads lines from console', 'Bun'],
  ['import "https://example.com/std/mod.ts"', 'imports "https://example.com/std/mod.ts"', 'Deno'],
  ['import "jsr:@std/streams"', 'imports "jsr:@std/streams"', 'Deno'],
  ['await import("npm:zod@3")', 'imports "npm:zod@3"', 'Deno'],
  ['import "@std/json/parse-stream"', 'imports "@std/json", which only deno.json defines', 'Deno'],
  ['import { stdin } from "bun"', 'imports "bun"', 'Bun'],
  ['import "bun:sqlite"', 'imports "bun:sqlite"', 'Bun'],
  [
    'try { Deno.args } catch (error) { console.error(error); process.exit(1) }',
    'uses the global Deno',
    'Deno',
  ],
]

describe('a program for Deno or Bun', () => {
  it.each(FOREIGN)('is refused as a node of Maelstrom and as a service: %s', async (code, found, runtime) => {
    await expect(inMaelstrom(code)).rejects.toEqual(refusal(`n0 ${found}`, runtime))
    await expect(asService(code)).rejects.toEqual(refusal(`app ${found}`, runtime))
  })

  it.each([
    ['(async () => Bun.stdin)().catch(console.error)', 'uses the global Bun', 'Bun'],
    [
      'process.on("uncaughtException", (error) => console.error(error)); Deno.stdin',
      'uses the global Deno',
      'Deno',
    ],
    ['#!/usr/bin/env -S deno run -A\nglobalThis.Deno.stdin', 'deno run -A" .* throws TypeError', 'Deno'],
    ['#!/usr/bin/env bun\nglobalThis.Bun?.stdin', 'begins with "#!/usr/bin/env bun"', 'Bun'],
  ])('is refused if it never reads its input: %s', async (code, found, runtime) => {
    await expect(inMaelstrom(code)).rejects.toEqual(refusal(found, runtime))
  })

  it('is refused in CommonJS, and without an extension', async () => {
    await expect(inMaelstrom('require("bun:ffi")', '.cjs')).rejects.toEqual(
      refusal('imports "bun:ffi"', 'Bun'),
    )
    expect(() => runnable(fileWith('#!/usr/bin/env bun\n', ''))).toThrow('programs for Node, not for Bun')
  })
})

describe('a program that runs in Node too', () => {
  it.each([
    'if (typeof Deno !== "undefined" || globalThis.Bun) throw new Error("not Node")',
    'try { Deno.args } catch (error) { console.error(error) }',
    'await import("bun:sqlite").catch(console.error)',
    '#!/usr/bin/env bun',
  ])('passes: %s', async (code) => {
    const { verdict, history } = await inMaelstrom(`${code}\n${ECHO}`)
    expect([verdict, history[0].outcome]).toEqual(['pass', 'ok'])
  })

  it.each([
    ['import "not-installed"', "Cannot find package 'not-installed'"],
    ['Denote.it', 'Denote is not defined'],
    ['#!/usr/bin/env bun\nprocess.stdin.on("data", () => mistake)', 'mistake is not defined'],
  ])('fails with its own errors: %s', async (code, message) => {
    expect((await inMaelstrom(code)).violations[0].message).toContain(message)
  })
})
