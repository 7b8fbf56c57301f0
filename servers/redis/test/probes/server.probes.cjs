// What the generated commands of like-redis.test.ts do not reach: orders, limits and commands about the server.
const Redis = require('ioredis')
const { probes } = require('../../../../test/comparison/probes.cjs')

const names = (count) => Array.from({ length: count }, (_, i) => `name-${i}`)
const isInOrder = (found) => found.join() === names(found.length).join()
const calls = (...lines) =>
  Object.fromEntries(lines.map((line) => [line, (redis) => redis.call(...line.split(' '))]))
const unpacking = (count) => (redis) =>
  redis.eval(`local t = {} for i = 1, ${count} do t[i] = i end return select('#', unpack(t))`, 0)

probes(
  {
    'SMEMBERS is in the order of insertion': async (redis) => (
      await redis.sadd('s', names(30)),
      isInOrder(await redis.smembers('s'))
    ),
    'SUNION is in the order of insertion': async (redis) => (
      await redis.sadd('s', names(30)),
      isInOrder(await redis.sunion('s', 'none'))
    ),
    'SMEMBERS of integers': async (redis) => (
      await redis.sadd('s', 10, -3, 2),
      [await redis.smembers('s'), await redis.sscan('s', 0)]
    ),
    'KEYS is in the order of insertion': async (redis) => (
      await redis.mset(names(30).flatMap((name) => [name, 1])),
      isInOrder(await redis.keys('*'))
    ),
    ...Object.fromEntries(
      [30, 600].map((count) => [
        `HKEYS of ${count} is in the order of insertion, and in that of HVALS`,
        async (redis) => {
          await redis.hset(
            'h',
            names(count).flatMap((name) => [name, name]),
          )
          const fields = await redis.hkeys('h')
          return [isInOrder(fields), fields.join() === (await redis.hvals('h')).join()]
        },
      ]),
    ),
    'unpack of 7999': unpacking(7999),
    'unpack of 8000': unpacking(8000),
    'INFO counts expiring keys': async (redis) => (
      await redis.multi().set('a', 1, 'EX', 99).set('b', 1).exec(),
      /keys=\d+,expires=\d+/.exec(await redis.info('keyspace'))[0]
    ),
    ...calls(
      'CONFIG GET maxmemory-policy',
      'CONFIG GET hz',
      'CONFIG SET notify-keyspace-events Ex',
      'NOSUCH a',
      'CLIENT NOSUCH',
    ),
    ...calls(
      'MEMORY USAGE none',
      'OBJECT ENCODING none',
      'CLIENT PAUSE 1',
      'CLIENT TRACKING off',
      'SETBIT b 7 1',
      'PFADD p a',
      'SORT none',
    ),
  },
  {
    async before() {
      const redis = new Redis(process.env.URL)
      await redis.flushall()
      return redis
    },
    after: (redis) => redis.disconnect(),
    show: ({ message }) => message.replace(/ script: .*/, ''),
  },
)
