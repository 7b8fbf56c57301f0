import { expect, it } from 'vitest'
import { InputError } from '../../../src/engine/input/index.js'
import { afterFailedStep, withMissingVariables } from '../../../src/tools/init/repairs.js'
import { folderWith, read, shop, START, written } from './written.js'

it('runs the commands before a product as steps, and notes each one that it leaves out', async () => {
  const text = await written(
    shop({ start: 'cms bootstrap && vault login && cms start & serve public' }, 'cms', 'serve'),
  )
  expect(text).toContain("setUp: [{ file: 'node_modules/cms/cli.js', args: ['bootstrap'] }]")
  expect(text).toMatch(/"vault login" is left out.*"serve public" is left out/)
})

it('takes no program that runs beside another one for a step', async () => {
  const text = await written({
    ...shop({ start: 'concurrently "node jobs.js" "node server.js"' }),
    'jobs.js': '',
  })
  expect(text).toContain('"node jobs.js" is left out')
  expect(text).not.toContain('setUp')
})

it('does not run a seed file that the program imports', async () => {
  expect(
    await written({ ...shop(START, 'pg'), 'server.js': "require('./seed')", 'seed.js': '' }),
  ).not.toContain('setUp')
})

it("gives a program the folder of pnpm's hoisted packages", async () => {
  const text = await written({ 'node_modules/.pnpm/node_modules/dotenv/config.js': '' })
  expect(text).toContain("NODE_PATH: 'node_modules/.pnpm/node_modules'")
})

it('starts the standalone server of Next.js, or says how to build it', async () => {
  const files = {
    ...shop({ start: 'next start' }, 'next'),
    'next.config.ts': "export default { output: 'standalone' }",
  }
  expect(await written(files)).toContain('needs its standalone build: run npx next build')
  const built = await written({ ...files, '.next/standalone/server.js': '' })
  expect(built).toContain("file: '.next/standalone/server.js', cwd")
  expect(built).not.toContain('Note')
})

it('leaves out only a failed seed script, but all steps after a failed migration', async () => {
  const start = 'node migrate.js && node seed-a.js && node seed-b.js && node server.js'
  const [project] = await read(
    folderWith({ ...shop({ start }), 'migrate.js': '', 'seed-a.js': '', 'seed-b.js': '' }),
  )
  const disabled = (...failed: number[]): boolean[] =>
    failed
      .reduce(
        (before, i) => afterFailedStep(before, new InputError(`programs.shop.setUp[${i}]`, 'failed'))!,
        project,
      )
      .programs.shop.setUp!.map(({ isDisabled }) => isDisabled === true)
  expect(disabled(0)).toEqual([true, true, true])
  expect(disabled(1)).toEqual([false, true, false])
  expect(disabled(1, 1)).toEqual([false, true, true])
})

it('invents a value only for a variable that a failed program names, and only once', async () => {
  const [project] = await read(folderWith({ 'server.js': "config.getOrThrow('UI_URL'); process.env.REGION" }))
  const complaints = new Map([['shop', 'Configuration key "UI_URL" does not exist']])
  const repaired = withMissingVariables(project, complaints)!
  expect(repaired.programs.shop.env).toEqual({ NODE_ENV: 'development', UI_URL: 'http://localhost:3000' })
  expect(repaired.notes).toContain('shop has failed without UI_URL, so `env` has invented values')
  expect(withMissingVariables(repaired, complaints)).toBeUndefined()
})
