import { at, callers, ensure, nemesis, settles } from 'seedbed'
import { agreeOnMembers, reachesAll } from 'seedbed/check'
import { cluster, deployment, memberClient, scaling } from 'seedbed/node'
import { judgeCampaign } from 'seedbed/campaign'
import { describe, expect, test } from 'vitest'
import { play, scenarioOf } from './play.js'

const playSeeds = async (count, servers, faults, parts) => {
  const results = []
  for (let seed = 0; seed < count; seed++) results.push(await play(servers, faults, { ...parts, seed }))
  return results
}
const verdictsOf = (results) =>
  [...new Set(results.map(({ verdict }) => verdict))].sort((a, b) => a.localeCompare(b))

describe('cluster membership changes', () => {
  test('members join, leave gracefully, and are replaced with an empty disk', async () => {
    const start = ({ members, joinedLate, currentMembers, store, note, onMembershipChange }) => {
      note('log', `starts with ${members}, late ${joinedLate}, data ${store.keys().length}`)
      store.set('data', 1)
      onMembershipChange(({ type, id }) => note('log', `${type} ${id}: ${currentMembers()}`))
      process.on('SIGTERM', () => setTimeout(() => (note('log', 'exits'), process.exit(0)), 20))
    }
    const commands = [
      ['n2', 'join'],
      ['n2', 'join'],
      ['n1', 'replace'],
      ['n2', 'leave'],
      ['n1', 'leave'],
      ['n2', 'join'],
    ]
    const { log, verdict } = await play(
      cluster(start, { count: 2, initial: 1 }),
      commands.map((one, i) => at(100 + i).operate(...one)),
    )
    expect(verdict).toBe('pass')
    expect(log).toMatchInlineSnapshot(`
      [
        "n1 starts with n1, late false, data 0",
        "n2 starts with n1,n2, late true, data 0",
        "n1 join n2: n1,n2",
        "n1 leave n1: n2",
        "n2 leave n1: n2",
        "n1 exits",
        "n1 starts with n1,n2, late true, data 0",
        "n2 join n1: n1,n2",
        "n1 leave n2: n1",
        "n2 leave n2: n1",
        "n2 exits",
        "n2 starts with n1,n2, late true, data 1",
        "n1 join n2: n1,n2",
      ]
    `)
  })

  test('a change is retried until a member accepts it, and the run is undecided if none does', async () => {
    const acceptingFrom = (ms) =>
      cluster(({ onMembershipChange }) => onMembershipChange(() => performance.now() > ms))
    const faults = [at(100).operate('n3', 'leave')]
    expect(await play(acceptingFrom(5000), faults)).toMatchObject({
      verdict: 'pass',
      faults: { 'operate:leave': { effective: 1 } },
    })
    expect((await play(acceptingFrom(Infinity), faults)).undecided).toEqual([
      '60 s after the faults had ended, "leave" of n3 still waits for a member to accept it',
    ])
  })

  test('a new member that has been elected accepts its own join', async () => {
    const start = ({ joinedLate, onMembershipChange }) => {
      onMembershipChange(() => joinedLate)
      return { role: joinedLate ? 'leader' : 'follower' }
    }
    expect((await play(cluster(start, { initial: 2 }), [at(100).operate('n3', 'join')])).verdict).toBe('pass')
  })

  /** A durable set with anti-entropy. */
  const replicatedSet = (handsOver) =>
    cluster(
      ({ id, currentMembers, store, call, onCall, onMembershipChange }) => {
        const others = () => currentMembers().filter((one) => one !== id)
        const push = (to) =>
          call(to, store.keys()).then(
            () => true,
            () => false,
          )
        const add = (keys) => keys.filter((key) => !store.get(key)).forEach((key) => store.set(key, true))
        onCall(add)
        setInterval(() => others().forEach((to) => void push(to)), 400)
        onMembershipChange(async (change) => {
          if (handsOver && change.id === id) while (!(await push(others()[0])));
        })
        const put = ({ key }) =>
          currentMembers().includes(id) ? add([key]) : Promise.reject(new Error('leaving'))
        return { put, keys: () => store.keys(), currentMembers }
      },
      {
        count: 4,
        initial: 2,
        view: ({ keys, currentMembers }) => ({ keys: keys(), alive: currentMembers() }),
      },
    )

  test.each([
    [true, ['pass']],
    [false, ['fail', 'pass']],
  ])(
    'checks and clients follow membership changes (data is handed over: %s, verdicts: %j)',
    async (handsOver, verdicts) => {
      const faults = [
        nemesis({ only: ['crash', 'partition'], most: 3 }),
        scaling('members', { between: [2, 4], replace: true }),
      ]
      const results = await playSeeds(12, replicatedSet(handsOver), faults, {
        clients: callers(memberClient({ at: 'any' }), {
          count: 1,
          request: ({ n }) => ({ f: 'put', key: `k${n}` }),
        }),
        checks: [
          reachesAll(({ keys }, { key }) => keys.includes(key), { isDurable: true, within: 3000 }),
          agreeOnMembers(({ alive }) => alive, { within: 3000 }),
          settles('has-keys', (members) => Object.values(members).every(({ view }) => view.keys.length > 0), {
            within: 3000,
          }),
        ],
      })
      expect(verdictsOf(results)).toEqual(verdicts)
    },
  )
})

describe('deployments of cluster versions', () => {
  const versions = ['old', 'new']

  test('a rollback bug is found and shrinks to one deploy and one roll-back command', async () => {
    const servers = cluster(
      ({ version, store }) => {
        if (version === 'old') store.get('name')?.toUpperCase()
        store.set('name', version === 'old' ? 'ann' : { first: 'ann' })
      },
      { versions },
    )
    const faultsWith = (back) => [nemesis({ only: ['partition'] }), deployment('members', { back })]
    const {
      findings: [{ failure }],
    } = await judgeCampaign(scenarioOf(servers, faultsWith(true)), { seeds: 10 })
    expect(failure.plan.faults.map(({ command }) => command)).toEqual(['deploy', 'roll-back'])
    expect(verdictsOf(await playSeeds(10, servers, faultsWith(false)))).toEqual(['pass'])
  })

  test.each([
    ['rolling', 'fail'],
    ['canary', 'fail'],
    ['recreate', 'pass'],
  ])(
    'with the %s strategy, a check that forbids mixed versions has the verdict %s',
    async (strategy, verdict) => {
      const checks = [
        ensure(
          'same',
          (members) => new Set(Object.values(members).map(({ view }) => view.version)).size <= 1,
        ),
      ]
      const servers = cluster(({ version }) => ({ version }), { versions })
      expect(
        verdictsOf(await playSeeds(4, servers, [deployment('members', { strategy })], { checks })),
      ).toEqual([verdict])
    },
  )

  test('upgrades and crashes together never stop more members than mostDown allows', async () => {
    const monitor = ({ nodes, now }) => ({
      changed: () => now() <= 10 || nodes.filter(({ up }) => !up).length <= 1 || 'two are down',
    })
    const faults = [nemesis({ only: ['crash'], mostDown: 1 }), deployment('members')]
    expect(
      verdictsOf(
        await playSeeds(
          30,
          cluster(() => ({}), { versions }),
          faults,
          { checks: [{ name: 'quorum', monitor }] },
        ),
      ),
    ).toEqual(['pass'])
  })

  test('mostDown skips a crash during a deployment, but not after it', async () => {
    const start = ({ version, note }) => {
      note('log', version)
      process.on('SIGTERM', () => setTimeout(() => process.exit(0), 200))
    }
    const faults = [
      at(100).operate('n1', 'deploy'),
      at(200).crash('n2').lasting(10),
      at(1000).crash('n3').lasting(10),
    ]
    const faultModel = { survives: ['crash'], mostDown: 1 }
    const { log } = await play(cluster(start, { versions }), faults, { faultModel })
    const restarts = log.slice(3)
    expect(restarts).toEqual(['n1 new', 'n3 old'])
  })

  test("an instance in a message gets the class of the receiver's version", async () => {
    const start = async ({ version, loadModule, peers, send, onMessage, note }) => {
      const { Ping } = await loadModule(`./fixtures/ping-${version}.mjs`)
      onMessage((ping) => note('log', `${ping.version} ${ping instanceof Ping}`))
      setTimeout(() => send(peers[0], new Ping()), 500)
    }
    expect(
      (await play(cluster(start, { count: 2, versions }), [at(100).operate('n2', 'deploy')])).log,
    ).toEqual(['n2 new true', 'n1 old true'])
  })

  test.each([
    [{}, deployment('members'), /has no versions/],
    [{ versions }, at(1).operate('n1', 'deploy', { version: 'newer' }), /"newer" is not a version/],
    [{}, at(1).operate('n1', 'join', 'n2'), /give your own command another name/],
    [{}, scaling('members', { between: [3, 5] }), /must be a range from 1 to 3 members/],
    [{}, scaling('members', { between: [3, 3] }), /allows no change/],
  ])('an invalid deployment or scaling command is rejected (case %#)', async (options, fault, message) => {
    await expect(
      play(
        cluster(() => ({}), options),
        [fault],
      ),
    ).rejects.toThrow(message)
  })
})

describe('nemesis() in a cluster', () => {
  const forming = cluster(({ store, note }) => {
    const state = { isFormed: store.get('formed') === true }
    if (store.get('started')) note('log', state.isFormed ? 'restarts' : 'restarts early')
    store.set('started', true)
    setTimeout(() => store.set('formed', (state.isFormed = true)), 1000)
    return state
  })
  const restartsWith = async (options) => [
    ...new Set(
      (await playSeeds(25, forming, nemesis(options))).flatMap(({ log }) => log.map((line) => line.slice(3))),
    ),
  ]

  test('restarts no member if "except" lists crash and disk-full', async () => {
    expect(await restartsWith({})).toContain('restarts early')
    expect(await restartsWith({ except: ['crash', 'disk-full'] })).toEqual([])
  })

  test.each([1100, (views) => views.every(({ isFormed }) => isFormed)])(
    'delays faults until the time or condition given in "after" (case %#)',
    async (after) => {
      expect(await restartsWith({ after })).toEqual(['restarts'])
    },
  )

  test('leaves the run undecided if the "after" condition never holds, but does not delay explicit faults', async () => {
    const faults = [nemesis({ after: () => false }), at(50).crash('n1').lasting(10)]
    expect(await play(forming, faults)).toMatchObject({ verdict: 'undecided', log: ['n1 restarts early'] })
    expect((await judgeCampaign(scenarioOf(forming, faults), { seeds: 3 })).verdict).toBe('undecided')
  })
})

describe('a restarted cluster member', () => {
  test.each([
    ['hangs', () => new Promise(() => {}), /the start of n2 had not completed/],
    ['exits', () => process.exit(1), /n2 still exits during each start/],
    ['breaks its view', () => ({}), /the view of n2 threw/],
    ['is slow', () => new Promise((resolve) => setTimeout(resolve, 5000, { log: [] })), /^$/],
  ])(
    'makes the run undecided only if it never recovers (on restart it %s)',
    async (name, restart, reason) => {
      const start = ({ store }) =>
        store.get('started') ? restart() : (store.set('started', true), { log: [] })
      const { undecided, violations } = await play(
        cluster(start, { view: ({ log }) => ({ size: log.length }), mayFail: name === 'exits' }),
        [at(100).crash('n2').lasting(10)],
      )
      expect([violations, undecided.join()]).toEqual([[], expect.stringMatching(reason)])
    },
  )
})
