// What libraries for locks, jobs and health checks rely on.
const Redis = require('ioredis')
const { probes, sleep, noted } = require('../../../../test/comparison/probes.cjs')

const orError = (p) => p.catch((x) => noted(x).message.replace(/ script: .*/, ''))
const lines =
  (...all) =>
  async (r) => {
    const out = []
    for (const l of all)
      out.push(
        typeof l === 'number'
          ? await sleep(l)
          : await orError(r.call(...(Array.isArray(l) ? l : l.split(' ')))),
      )
    return out
  }
const lua = (s, ...a) => lines(['EVAL', s, 0, ...a])
const other = async (f) => {
  const b = new Redis(process.env.URL)
  await b.ping()
  try {
    return await f(b)
  } finally {
    b.disconnect()
  }
}
const field = (t, n) => new RegExp(`\\b${n}[=:]([^\\s]*)`).exec(t)?.[1]
const raw = (text, ms = 300) =>
  new Promise((ok) => {
    const u = new URL(process.env.URL)
    const s = require('node:net').connect(+u.port || 6379, u.hostname)
    let t = ''
    s.on('data', (d) => (t += String(d)))
      .on('error', () => {})
      .write(text)
    setTimeout(() => (s.destroy(), ok(t)), ms)
  })
const fill = (r, n) => {
  const p = r.pipeline()
  for (let i = 1; i <= n; i++) p.xadd('s', `${i}-1`, 'f', 'v')
  return p.exec()
}

probes(
  {
    'which commands keep the expiry': lines(
      'SET a 1 EX 99',
      'GETSET a 2',
      'TTL a',
      'SADD s 1',
      'EXPIRE s 99',
      'SUNIONSTORE s s',
      'TTL s',
      'RPUSH l 1',
      'EXPIRE l 99',
      'RPOPLPUSH l l',
      'TTL l',
      'SET r 1 EX 99',
      'RENAME r t',
      'TTL t',
      'SMOVE s s 1',
    ),
    'UNWATCH in a transaction': lines('WATCH a', 'SET a 1', 'MULTI', 'UNWATCH', 'SET a 2', 'EXEC'),
    'a wrong subcommand in a transaction': lines('MULTI', 'XGROUP NOSUCH', 'SET a 1', 'EXEC', 'GET a'),
    'a script calls a missing command': lua("return redis.call('setbit','b',1,1)"),
    'an approximate MAXLEN with large entries': async (r) => {
      for (let i = 0; i < 60; i++) await r.xadd('s', 'MAXLEN', '~', 10, '*', 'f', 'v'.repeat(1000))
      return r.xlen('s')
    },
    'a blocked client is served from the key that filled first': (r) =>
      other(async (b) => {
        const p = r.blpop('high', 'low', 0)
        await sleep(100)
        await b.multi().rpush('low', 1).rpush('high', 2).exec()
        return p
      }),
    'a blocked reader of two streams': (r) =>
      other(async (b) => {
        const p = r.xread('BLOCK', 0, 'STREAMS', 'a', 'b', '$', '$')
        await sleep(100)
        await b.multi().xadd('b', '1-1', 'f', 1).xadd('a', '1-1', 'f', 1).exec()
        return p
      }),
    'a sharded message reaches no plain subscriber': (r) =>
      other(async (b) => {
        await b.subscribe('a')
        return r.call('SPUBLISH', 'a', 1)
      }),
    'health checks read INFO': async (r) => {
      const t = await r.info()
      return [
        'uptime_in_seconds',
        'run_id',
        'used_memory_human',
        'used_memory_peak',
        'total_commands_processed',
        'keyspace_hits',
        'evicted_keys',
        'maxclients',
        'total_system_memory',
        'mem_fragmentation_ratio',
        'rejected_connections',
      ].filter((n) => field(t, n) === undefined)
    },
    'DUMP and RESTORE': async (r) => {
      await r.set('a', 1)
      return [await r.restore('b', 0, await r.dumpBuffer('a')), await r.get('b')]
    },
    MOVE: lines('SET a 1', 'MOVE a 1', 'EXISTS a'),
    'an inline health check': () => raw('PING\r\nSET a "b c"\r\nGET a\r\n'),
    'the lag of a group after deletions': async (r) => {
      await fill(r, 5)
      return lines(
        'XGROUP CREATE s g $',
        'XGROUP CREATE s h 0',
        'XINFO GROUPS s',
        'XREADGROUP GROUP h a COUNT 1 STREAMS s >',
        'XDEL s 3-1',
        'XINFO GROUPS s',
        'XADD s 9-1 f v',
        'XREADGROUP GROUP h a STREAMS s >',
        'XINFO GROUPS s',
      )(r)
    },
    'a group blocks on two streams': (r) =>
      other(async (b) => {
        for (const s of 'st') await r.xgroup('CREATE', s, 'g', '$', 'MKSTREAM')
        const p = b.xreadgroup('GROUP', 'g', 'a', 'COUNT', 1, 'BLOCK', 0, 'STREAMS', 's', 't', '>', '>')
        await sleep(80)
        await r.xadd('t', '1-1', 'f', 1)
        return p
      }),
    'BLMPOP on two queues': (r) =>
      other(async (b) => {
        const p = b.blmpop(0, 2, 'a', 'b', 'LEFT', 'COUNT', 2)
        await sleep(80)
        await r.rpush('b', 1, 2, 3)
        return p
      }),
    ZMPOP: lines('ZMPOP 1 z MIN'),
  },
  {
    async before() {
      const r = new Redis(process.env.URL)
      await r.flushall()
      return r
    },
    after: (r) => r.disconnect(),
    show: ({ message }) => message.replace(/ script: .*/, ''),
  },
)
