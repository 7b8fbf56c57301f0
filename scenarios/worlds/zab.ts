import { type NewEpoch, Zab, zab } from 'seedbed/protocols/zab'
import { compareZxids } from '../../protocols/zab/history.js'
import { type Delivered, lackedBy, type Led, ledBy, type ZabView } from '../../protocols/zab/invariants.js'
import type { ZabClass } from '../../protocols/zab/zab.js'
import { zabMutants } from '../../protocols/zab/mutants.js'
import {
  explorable,
  type Ghosts,
  linearizableWorld,
  type ModelVariant,
  type Sizes,
  worldModel,
  type WorldNode,
  type WorldProperty,
} from 'seedbed/explore'
import { agree, propertyOfGhosts } from './ghost-properties.js'
import { kv as kvModel } from 'seedbed/check'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'

/** The history that the properties need: the leaders of each epoch, and the transactions delivered at each index. */
interface ZabHistory {
  readonly leaders: Readonly<Record<string, Led>>
  readonly delivered: Readonly<Record<string, Delivered>>
}

type Server = WorldNode<ZabView> & { readonly process: ZabView }

const isServer = (node: WorldNode): node is Server => node.role === 'server' && node.process !== null

export const zabHistory: Ghosts<ZabHistory> = {
  initial: { leaders: {}, delivered: {} },
  after(known, node) {
    if (!isServer(node)) return known
    const { id, process } = node
    const led = ledBy(id, process)
    const leaders = led === undefined ? known.leaders : { ...known.leaders, [`${led.epoch} ${id}`]: led }
    const delivered = { ...known.delivered }
    for (let index = 1; index <= process.delivered; index++) {
      const zxid = process.history.zxidAt(index)
      delivered[`${index} ${zxid.epoch} ${zxid.counter}`] ??= { id, index, zxid, epoch: process.currentEpoch }
    }
    return { leaders, delivered }
  },
}

/** The properties of the paper, checked in every state. */
export const zabProperties: readonly WorldProperty<ZabHistory>[] = [
  propertyOfGhosts('one-leader-per-epoch', ({ leaders }) =>
    agree(Object.values(leaders), (one, other) => (one.epoch === other.epoch ? 'led twice' : undefined)),
  ),
  propertyOfGhosts('log-agreement', ({ delivered }) =>
    agree(Object.values(delivered), (one, other) =>
      one.index === other.index && compareZxids(one.zxid, other.zxid) !== 0 ? 'two at one index' : undefined,
    ),
  ),
  propertyOfGhosts('primary-integrity', ({ leaders, delivered }) =>
    Object.values(leaders).every((leader) =>
      Object.values(delivered).every((one) => lackedBy(leader, one) === undefined),
    ),
  ),
]

/** Reached when a leader is established. */
export const leaderEstablished: WorldProperty<ZabHistory> = {
  name: 'a leader is established',
  kind: 'sometimes',
  holds: ({ ghosts }) => Object.values(ghosts.leaders).some(({ established }) => established),
}

/** Reached when a transaction is delivered. */
export const transactionDelivered: WorldProperty<ZabHistory> = {
  name: 'a transaction is delivered',
  kind: 'sometimes',
  holds: ({ ghosts }) => Object.keys(ghosts.delivered).length > 0,
}

type Name = 'servers' | 'elections' | 'silences' | 'commands' | 'crashes'

/**
 * Replaces the election with an oracle: a server that looks for a leader may accept any server as leader at any time. The later
 * phases assume no more of an election.
 */
const withOracle = (server: ZabClass): ZabClass =>
  class extends server {
    protected override lookForLeader(): void {
      this.state = 'looking'
      this.leaderId = null
      for (const id of this.env.nodes('server')) this.env.setTimer(`elected/${id}`, 1)
    }

    override timeout(name: string): void {
      if (!name.startsWith('elected/')) return super.timeout(name)
      for (const id of this.env.nodes('server')) this.env.cancelTimer(`elected/${id}`)
      this.elected(name.slice('elected/'.length))
    }
  }

function model({ servers, elections, silences, commands, crashes }: Sizes<Name>, server: ZabClass = Zab) {
  return worldModel({
    name: 'zab',
    // Messages that arrive out of order are treated as late.
    servers: { count: servers, process: zab({ stateMachine: kv, receiveWindow: 0 }, withOracle(server)) },
    clients: {
      process: logClient(),
      operations: [Array.from({ length: commands }, (_, i) => ({ f: 'put', key: 'x', value: i + 1 }))],
    },
    budgets: {
      crashes,
      betweenEffects: true,
      timers: {
        'elected/*': { total: elections },
        silence: { total: silences },
        ping: 0,
        timeout: 0,
        retry: 0,
      },
    },
    // The client sends its request to the first server.
    random: [0],
    ghosts: zabHistory,
    properties: [
      ...zabProperties,
      linearizableWorld(kvModel()),
      ...(elections > 1 ? [leaderEstablished] : []),
      ...(elections > 1 && commands > 0 ? [transactionDelivered] : []),
    ],
  })
}

/** The mistakes that can be found within small budgets, with the property that each violates. */
const shows: Readonly<Record<string, Omit<ModelVariant<Name>, 'name' | 'summary' | 'model'>>> = {
  'epoch-promise-not-on-disk': {
    violates: 'one-leader-per-epoch',
    parameters: { elections: 4, crashes: 1, commands: 0 },
  },
  'proposes-to-synchronised-alone': {
    violates: 'log-agreement',
    parameters: { elections: 3, commands: 2 },
  },
}

/**
 * A follower that promises one epoch to two leaders. Campaigns hardly ever find this mistake, because the follower must leave
 * each leader before it has a quorum.
 */
class PromisesTwice extends Zab {
  protected override handleNewEpoch({ epoch }: NewEpoch): void {
    if (epoch < this.acceptedEpoch) return this.giveUp('an epoch that is over')
    this.promise(epoch)
    this.tell({ type: 'ackEpoch', ...this.credentials, promises: true })
  }
}

/** The ZAB process of the simulations, explored in every order of messages, timeouts and crashes within the budgets. */
export const zabWorld = explorable({
  name: 'zab',
  summary: 'the ZAB process: every order of messages, within budgets of elections, commands and crashes',
  parameters: {
    servers: { byDefault: 3, least: 1, most: 5, meaning: 'servers' },
    elections: { byDefault: 2, least: 0, most: 6, meaning: 'number of results of the election oracle' },
    silences: {
      byDefault: 0,
      least: 0,
      most: 4,
      meaning: 'number of timeouts after which a leader or a follower gives up',
    },
    commands: { byDefault: 1, least: 0, most: 3, meaning: 'commands of a client' },
    crashes: {
      byDefault: 0,
      least: 0,
      most: 2,
      meaning: 'number of crashes, between any two effects',
    },
  },
  variants: [
    ...zabMutants.flatMap(({ name, summary, class: server }) => {
      const shown = shows[name]
      const variant = { name, summary, model: (parameters: Sizes<Name>) => model(parameters, server) }
      return shown === undefined ? [] : [{ ...variant, ...shown }]
    }),
    {
      name: 'epoch-promised-twice',
      summary: 'a follower promises one epoch to two leaders, so that both get a quorum',
      violates: 'one-leader-per-epoch',
      parameters: { elections: 5, silences: 2, commands: 0 },
      model: (parameters) => model(parameters, PromisesTwice),
    },
  ],
  model: (parameters) => model(parameters),
})
