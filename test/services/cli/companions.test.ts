import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import type { Server } from 'seedbed/server'
import { root } from '../../../scripts/entries.mjs'
import { entriesByWord } from '../../../servers/by-word.js'
import { companionsIn } from '../../../src/services/cli/node/companions.js'
import { forwardTo } from '../../../src/services/init/index.js'

const companions = (...texts: string[]) => companionsIn(texts, (file) => `../${basename(file)}`)

it('lists each folder of servers/ under the word of its definition', async () => {
  const folders = readdirSync(join(root, 'servers'), { withFileTypes: true }).filter(
    (one) => one.isDirectory() && one.name !== 'common',
  )
  expect(Object.values(entriesByWord).sort()).toEqual(folders.map(({ name }) => `seedbed/${name}`).sort())
  for (const [word, entry] of Object.entries(entriesByWord)) {
    const exported = Object.values<Partial<Server<object>>>(await import(/* @vite-ignore */ entry))
    const withEnv = exported.flatMap(({ definition }) => (definition?.env === undefined ? [] : [definition]))
    expect(withEnv.map((definition) => definition.word ?? definition.name)).toEqual([word])
  }
})

it('writes servers into the scenario as they are given', async () => {
  const found = await companions(
    'postgres=schema.sql,redis,mongodb,rabbitmq,kafka,mail',
    's3=photos',
    'kubernetes',
  )
  expect(found.map(({ text }) => text)).toEqual([
    "postgres({ schema: '../schema.sql' })",
    'redis()',
    'mongodb()',
    'rabbitmq()',
    'kafka()',
    'mailbox()',
    "s3({ buckets: ['photos'] })",
    'kubernetes()',
  ])
  expect(found[3].imported).toBe("import { rabbitmq } from 'seedbed/amqp'")
  expect(found[1].env).toEqual({ REDIS_URL: 'redis://redis:6379', REDIS_HOST: 'redis' })
  expect(found[7].files[found[7].env.KUBECONFIG]).toContain('http://kubernetes:6443')
  expect(forwardTo(found)).toEqual({
    5432: 'postgres',
    6379: 'redis',
    27017: 'mongodb',
    5672: 'rabbitmq',
    9092: 'kafka',
    6443: 'kubernetes',
  })
  expect((await companions('postgres=a.sql', 'postgres')).map(({ text }) => text)).toEqual(['postgres()'])
})

it.each([
  ['oracle', 'found "oracle"; expected postgres, mysql, redis'],
  ['postgre', 'did you mean "postgres"?'],
  ['constructor', 'found "constructor"; expected postgres'],
  ['', 'found ""; expected postgres'],
  ['redis=dump.rdb', 'found "redis=dump.rdb"; expected redis without a value'],
  ['s3=', 'found "s3="; expected s3 or s3=bucket'],
  ['./nowhere.ts', 'there is no file ./nowhere.ts'],
])('refuses %j', async (text, message) => {
  await expect(companions(text)).rejects.toThrow(message)
})
