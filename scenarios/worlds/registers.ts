import { registerClient, type RegisterRequest, SingleCopyRegister } from 'seedbed/protocols/register'
import {
  explorable,
  linearizableWorld,
  type ModelVariant,
  type Sizes,
  worldModel,
  type WorldModelOptions,
} from 'seedbed/explore'
import { adapted, type Mutant, type NodeId, type ProcessFactory } from 'seedbed'
import { register } from 'seedbed/check'
import { AbdRegister, abdRegister } from 'seedbed/protocols/abd-register'
import { abdMutants } from '../../protocols/abd-register/mutants.js'
import { Synod } from 'seedbed/protocols/paxos'
import { oneChosen, someChosen } from './paxos.js'

/**
 * Returns clients that each write one value and then read, without pauses. Each request goes to the next server and is never
 * repeated.
 */
export function writersThenReaders(count: number): NonNullable<WorldModelOptions['clients']> {
  return {
    process: registerClient({ retry: null, timeout: null }),
    operations: Array.from({ length: count }, (_, i) => [
      { f: 'write', value: String.fromCharCode(65 + i) },
      { f: 'read' },
    ]),
    pace: 'at once',
  }
}

/**
 * A register in the memory of each server, explored in every order of messages. It is linearizable with one server, but not with
 * two.
 */
export const singleCopyRegister = explorable({
  name: 'single-copy-register',
  summary: 'a register in the memory of each server: linearizable only with one server',
  parameters: {
    clients: { byDefault: 2, least: 1, most: 4, meaning: 'clients, each of which writes and then reads' },
    servers: { byDefault: 1, least: 1, most: 3, meaning: 'servers that do not know of each other' },
  },
  model: ({ clients, servers }) =>
    worldModel({
      name: 'single-copy-register',
      servers: { count: servers, process: SingleCopyRegister },
      clients: writersThenReaders(clients),
      properties: [linearizableWorld(register())],
    }),
})

/** The synod process as a register, explored in every order of messages. No message is lost or duplicated. */
export const paxosRegister = explorable({
  name: 'paxos-register',
  summary: 'the Paxos process as a register, in every order of messages',
  parameters: {
    clients: { byDefault: 2, least: 1, most: 3, meaning: 'clients, each of which writes and then reads' },
    servers: {
      byDefault: 3,
      least: 1,
      most: 5,
      meaning: 'servers, each of which is proposer, acceptor and learner',
    },
  },
  model: ({ clients, servers }) =>
    worldModel({
      name: 'paxos-register',
      servers: { count: servers, process: Synod },
      clients: writersThenReaders(clients),
      properties: [linearizableWorld(register()), oneChosen, someChosen],
    }),
})

type Name = 'servers' | 'clients' | 'readers' | 'crashes' | 'duplication'

/** The server of the simulations, limited to one operation at a time: further requests stay in flight. */
class OneByOne extends AbdRegister {
  protected override handleRequest(request: RegisterRequest, client: NodeId): void {
    if (this.isIdle) super.handleRequest(request, client)
  }
}

function model({ servers, clients, readers, crashes, duplication }: Sizes<Name>, mistaken?: ProcessFactory) {
  const writers = writersThenReaders(clients)
  const readsTwice = Array.from({ length: readers }, () => [{ f: 'read' }, { f: 'read' }])
  return worldModel({
    name: 'abd-register',
    servers: { count: servers, process: adapted(abdRegister({}, OneByOne), mistaken) },
    clients: { ...writers, operations: [...writers.operations, ...readsTwice] },
    budgets: { crashes, duplication, timers: { resend: 0 } },
    properties: [linearizableWorld(register())],
  })
}

/** The parameters with which each mistake can be found within seconds. */
const shows: Readonly<Record<string, Partial<Sizes<Name>>>> = {
  'read-not-written-back': { servers: 3, clients: 1, readers: 1 },
  'late-answers-counted': { servers: 3, clients: 1, readers: 1 },
  'rejoins-empty': { servers: 3, clients: 1, crashes: 1 },
  'writes-again': { servers: 1, duplication: 1 },
}

const variantOf = ({ name, summary, server }: Mutant): ModelVariant<Name> => ({
  name,
  summary,
  violates: 'linearizable',
  parameters: shows[name],
  model: (parameters) => model(parameters, server),
})

/** The register on several servers, explored in every order of messages. */
export const abdRegisterWorld = explorable({
  name: 'abd-register',
  summary: 'the register on several servers, read and written through majorities, in every order of messages',
  parameters: {
    servers: { byDefault: 2, least: 1, most: 5, meaning: 'servers' },
    clients: { byDefault: 2, least: 0, most: 3, meaning: 'clients, each of which writes and then reads' },
    readers: { byDefault: 0, least: 0, most: 2, meaning: 'clients that read twice' },
    crashes: { byDefault: 0, least: 0, most: 2, meaning: 'number of crashes' },
    duplication: { byDefault: 0, least: 0, most: 2, meaning: 'number of duplicated messages' },
  },
  variants: abdMutants.filter(({ name }) => name in shows).map(variantOf),
  model: (parameters) => model(parameters),
})
