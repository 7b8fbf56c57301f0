import { Redis } from 'ioredis'
import { expect, it } from 'vitest'
import { resolveQueueAddress, redactMisplacedUrls } from '../../../../src/tools/cli/queue/address.js'

it.each(['rediss://:pw@host', 'REDISS://:pw@host', 'Rediss://user:pw@host:6380/1', ' rediss://:pw@host\r'])(
  'the queue address %j enables TLS',
  (text) => {
    const { options } = new Redis(resolveQueueAddress(text), { lazyConnect: true })
    expect(options).toMatchObject({ tls: true, host: 'host', password: 'pw' })
  },
)

it('the queue address comes from --queue, or else from SEEDBED_QUEUE', () => {
  const env = { SEEDBED_QUEUE: 'redis://variable' }
  expect(resolveQueueAddress('redis://option', env)).toBe('redis://option')
  expect([resolveQueueAddress(true, env), resolveQueueAddress(undefined, env)]).toEqual([
    'redis://variable',
    'redis://variable',
  ])
  expect(() => resolveQueueAddress(true, {})).toThrow(
    '--queue: give the address of a Redis server, or set SEEDBED_QUEUE',
  )
  expect(() => resolveQueueAddress(true, { SEEDBED_QUEUE: 'host' })).toThrow(
    /^SEEDBED_QUEUE must be a URL .*but got "host"/,
  )
})

const invalid = [
  'http://user:secret@host',
  'user:secret@host:6379',
  'redis://:secret',
  'redis://user:secret',
  'redis://user:se/cret@host',
  'redis://user:123#secret@host',
  'redis://user:123?secret@host',
  'redis://user:%secret@host',
  'redis://host/x?password=secret',
  'redis://host/x?db=1&password=a@secret',
  'host:6379,password=secret',
]

it.each(invalid)('the invalid queue address %s is rejected without revealing its password', (text) => {
  expect(() => resolveQueueAddress(text)).toThrow('must be a URL')
  expect(() => resolveQueueAddress(text)).not.toThrow(/cret|123/)
})

it.each([
  ['--qeue=rediss://user:secret@host', '--qeue=rediss://…@host'],
  ['--qeue=user:secret@host', '--qeue=…@host'],
  ['--redis=REDIS://host?password=secret', '--redis=REDIS://host?password=…'],
  ['-qredis://:secret@host', '-qredis://…@host'],
  ['rediss://:secret@host:6380/1', 'rediss://…@host:6380/1'],
])('the password in the misplaced argument %s is redacted', (given, shown) => {
  expect(redactMisplacedUrls(['run', given])).toEqual(['run', shown])
})

it('passwords in the values of --queue and --env are passed on unchanged', () => {
  const url = 'redis://:secret@host'
  const args = [
    '--queue',
    url,
    `--queue=${url}`,
    '--env',
    `REDIS_URL=${url}`,
    `--env=REDIS_URL=${url}`,
    'redis=redis.js',
  ]
  expect(redactMisplacedUrls(args)).toEqual(args)
})
