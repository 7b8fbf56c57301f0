// What workers and monitors learn about streams and their groups.
const Redis = require('ioredis')
const { probes } = require('../../../../test/comparison/probes.cjs')

const START = ['XADD s 1-1 f 1', 'XADD s 2-1 f 2', 'XADD s 3-1 f 3', 'XADD s 4-1 f 4', 'XGROUP CREATE s g 0']
const READ = 'XREADGROUP GROUP g a COUNT 1 STREAMS s >'

/** Runs commands on a stream with four entries and a group, and returns what `show` finds after each. */
const after =
  (show, ...commands) =>
  async (r) => {
    const all = []
    for (const command of [...START, ...commands]) {
      const reply = await r.call(...command.split(' '))
      if (!START.includes(command)) all.push(await show(r, reply))
    }
    return all
  }
const values = (pairs) => pairs.filter((_, i) => i % 2 === 1)
const groups = async (r) => (await r.xinfo('GROUPS', 's')).map((group) => values(group).map(String).join(' '))
const reply = (_, given) => given

probes(
  {
    'the lag of a group that reads': after(groups, 'PING', READ, READ, READ, READ, 'XADD s 5-1 f 5'),
    'the lag after trimming': after(groups, READ, 'XTRIM s MAXLEN 2', READ, READ, 'XTRIM s MAXLEN 0'),
    'the lag with a gap': after(groups, READ, 'XDEL s 3-1', READ, READ, 'XADD s 5-1 f 5', READ),
    'the lag when done entries are deleted': after(groups, READ, 'XDEL s 1-1', READ, 'XDEL s 2-1 3-1 4-1'),
    'the lag of a group that is moved': after(
      groups,
      READ,
      'XGROUP SETID s g 2-1',
      READ,
      'XGROUP SETID s g 2-1 ENTRIESREAD 2',
      'XGROUP SETID s g $',
      'XGROUP SETID s g 9',
      'XGROUP CREATE s a 3-1 ENTRIESREAD 3',
    ),
    'a read without entries creates no consumer': after(
      groups,
      'XGROUP SETID s g $',
      READ,
      'XREADGROUP GROUP g b STREAMS s 0',
    ),
    'trimming is no deletion': after(
      async (r) => (await r.xinfo('STREAM', 's')).slice(8, 10),
      'XTRIM s MAXLEN 2',
      'XDEL s 3-1',
    ),
    'consumers are sorted': after(
      async (r) => (await r.xinfo('CONSUMERS', 's', 'g')).map(([, name]) => name),
      'XGROUP CREATECONSUMER s g b',
      READ,
    ),
    'pending entries are paged': after(
      (_, found) => found.map(([id]) => id),
      READ,
      READ,
      READ,
      'XPENDING s g (1-1 + 9',
      'XPENDING s g - (3-1 9',
    ),
    'claims are paged': after(reply, READ, READ, 'XAUTOCLAIM s g b 0 (1-1 JUSTID'),
    'all about a stream': after((_, found) => found.length, 'XINFO STREAM s FULL'),
  },
  {
    async before() {
      const r = new Redis(process.env.URL)
      await r.flushall()
      return r
    },
    after: (r) => r.disconnect(),
  },
)
