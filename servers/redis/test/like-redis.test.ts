import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { commands } from '../commands/index.js'
import { commandOf } from './grammar.js'
import type { Plain } from './replies.js'
import { RealRedis, SimulatedRedis, type RedisServer } from './servers.js'
import { shapes } from './shapes.js'

type Words = readonly string[]

const present = spawnSync('redis-server', ['--version']).status === 0
if (!present)
  console.warn('redis() is NOT compared with Redis: there is no redis-server (apt-get install redis-server)')
const RUNS = Number(process.env.SEEDBED_REDIS_RUNS ?? 20)

/** Redis gives these in the order of its tables. */
const unordered = /^(keys|smembers|sunion|sinter|sdiff)$/i
/** These are drawn by chance, or show a clock. */
const drawn = /^(time|randomkey|spop|srandmember|hrandfield|x?info|h?scan|sscan|zscan)$/

const textOf = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8').trim()

/** Reads a command as one would type it; a word in quotes is JSON. */
const wordsOf = (line: string): Words =>
  line
    .match(/"(?:\\.|[^"\\])*"|\S+/g)!
    .map((word) => (word.startsWith('"') ? JSON.parse(word) : word) as string)

/** In a transaction nobody waits. */
const atOnce = (words: Words): readonly Words[] =>
  /^b|^xread(group .*)? block/i.test(words.join(' ')) ? [['MULTI'], words, ['EXEC']] : [words]

function comparable([name]: Words, reply: Plain): Plain {
  if (!unordered.test(name)) return reply
  const items = Array.isArray(reply) ? reply : (reply as { readonly set?: readonly Plain[] } | null)?.set
  return items === undefined ? reply : [...items].sort()
}

const setUp = [
  ...['FLUSHALL', 'SET text abc', 'SET number 10', 'RPUSH list a b c', 'HSET hash f v g 2', 'SADD set m n'],
  ...['ZADD zset 1 m 2 n 3 o', 'XADD stream 1-1 f v', 'XADD stream 2-1 f w', 'XGROUP CREATE stream g 0'],
].map(wordsOf)
const keys = ['number', 'list', 'hash', 'set', 'zset', 'stream', 'none']
const others = ['', ' 1', ' m n', ' 1 2 3', ' x y z 1 2 3']

describe.skipIf(!present)('compared with Redis itself', () => {
  let real: RealRedis
  beforeAll(async () => {
    real = await RealRedis.start()
  })
  afterAll(() => real.stop())

  /** Sends these commands to both servers, and expects the same replies. */
  async function compare(all: readonly Words[], version = '2'): Promise<void> {
    const answersOf = async (server: RedisServer): Promise<readonly Plain[]> => {
      const client = await server.connect()
      const [, , ...replies] = await client.ask([['HELLO', version], ['FLUSHALL'], ...all])
      await client.quit()
      return replies.map((reply, i) => comparable(all[i], reply))
    }
    const [answers, expected] = [await answersOf(new SimulatedRedis()), await answersOf(real)]
    const differences = all.flatMap((words, i) =>
      isDeepStrictEqual(answers[i], expected[i])
        ? []
        : [{ command: words.join(' '), answer: answers[i], expected: expected[i] }],
    )
    expect(differences).toEqual([])
  }

  it.each(Object.entries(shapes))('commands on %s', async (_, own) => {
    const command = fc.oneof(...own.map(commandOf), commandOf('DEL key'), commandOf('SET key value'))
    const some = fc.array(command, { minLength: 20, maxLength: 60, size: 'max' })
    const property = fc.asyncProperty(some, (all) => compare(all.flatMap(atOnce)))
    await fc.assert(property, { seed: 1, numRuns: RUNS })
  })

  it.each(['2', '3'])(
    'every command with few and many words on every type, by version %s',
    async (version) => {
      const names = Object.keys(commands).filter((name) => !drawn.test(name))
      const all = names.flatMap((name) => {
        const lines = keys.flatMap((key) => others.map((words) => `${name} ${key}${words}`))
        return [...setUp, [name], ...lines.map(wordsOf).flatMap(atOnce)]
      })
      await compare(all, version)
    },
  )

  it.each(['commands.txt', 'scripts.txt'])('%s', async (file) => {
    const all = textOf(file).split('\n').map(wordsOf)
    await compare(all)
    await compare(all, '3')
  })

  it('when keys expire after a snapshot, while no command arrives', async () => {
    const lines = [
      ...['CONFIG SET save "1 1"', 'SET old v PX 1400', 'SET kept v EX 100', 'BLPOP none 1.7'],
      ...['SET old w NX PX 400', 'GET old', 'TTL kept', 'DBSIZE', 'CONFIG SET save ""'],
    ]
    await compare(lines.map(wordsOf))
  })

  it('when several clients interact', async () => {
    const play = async (server: RedisServer, talk: string): Promise<unknown> => {
      const clients = new Map([['admin', await server.connect()]])
      await clients.get('admin')!.ask([['FLUSHALL']])
      for (const line of talk.split('\n')) {
        // `a> BLPOP q 0 &` is not answered yet.
        const [, name, command, later] = /^(\w+)> (.*?)( &)?$/.exec(line)!
        if (!clients.has(name)) clients.set(name, await server.connect())
        await clients.get(name)!.say(wordsOf(command), later === undefined)
      }
      const replies: Record<string, readonly Plain[]> = {}
      for (const [name, client] of clients) replies[name] = await client.quit()
      return { talk, replies }
    }
    for (const talk of textOf('clients.txt').split('\n\n'))
      expect(await play(new SimulatedRedis(), talk)).toEqual(await play(real, talk))
  })
})
