/**
 * Decides which nodes belong together. Each disk has a random id. A cluster is identified by the ids of its servers' disks, which each node
 * stores and passes on. One random id for a whole cluster would not work, because two halves of a new cluster could not agree on it.
 */
import { randomBytes } from 'node:crypto'
import { InputError } from '../../engine/input/input-error.js'
import type { RealDisk } from './real-disk.js'

/** The id of a disk: a random name of the server's first disk, the number of disks that it has had, and a random name of this one. */
export const DISK_ID = /^[\da-f]{8}-[1-9]\d*-[\da-f]{8}$/
/** The entry of a client that has run with more than one folder. */
const SEVERAL = 'several'
/** The time after its creation in which a folder gives way to any server that knows an older one, ms. */
const YOUTH = 10_000
const [IDENTITY, SEEN] = ['seedbed/identity', 'seedbed/seen']

type Disks = Readonly<Record<string, string | undefined>>

/** The latest news of a disk: the start of its node, and its number of flushes. */
type Seen = readonly [start: string, flushes: number]

/** The servers that a node counts. */
export interface List {
  readonly names: readonly string[]
  /** Whether these are only the first members, and the process changes its members by itself. */
  readonly isFirst: boolean
}

/** The facts that a node sends to another before any message. */
export interface Greeting {
  readonly isServer: boolean
  /** Undefined for a client that does not number its operations by a folder. */
  readonly disk: string | undefined
  /** The flushes that its disk had at its start. */
  readonly since: number
  readonly list: List
  /** Whether its process has never read the list. Version 1.1 does not send this field. */
  readonly ignoresList?: boolean
  readonly servers: Disks
  /** A client gets only its own entry. */
  readonly clients: Disks
  /** The sender's latest news of the receiver's disk. */
  readonly seen: Seen | undefined
}

interface Stored {
  readonly disk: string
  readonly list: List
  readonly servers: Disks
  readonly clients: Disks
  /** Whether the process has ever read the list. */
  readonly counts?: true
  /** The reason why this folder must not be used until an operator admits it. */
  readonly refusal?: string
}

const UNKNOWN = { list: { names: [], isFirst: false }, servers: {}, clients: {} }

const randomName = (bytes = 4): string => randomBytes(bytes).toString('hex')

const originOf = (disk: string): string => disk.slice(0, 8)
const countOf = (disk: string): number => Number(disk.split('-')[1])
const replaces = (disk: string, other: string): boolean =>
  originOf(disk) === originOf(other) && countOf(disk) > countOf(other)
const conflict = (a?: string, b?: string): boolean =>
  a !== undefined && b !== undefined && a !== b && !replaces(a, b) && !replaces(b, a)
const entryOf = (disks: Disks, name: string): string | undefined =>
  Object.hasOwn(disks, name) ? disks[name] : undefined

function sameList(a: List, b: List): boolean {
  const textOf = ({ names }: List): string => (a.isFirst || b.isFirst ? names.toSorted() : names).join()
  return textOf(a) === textOf(b)
}

const GROW = 'To change the servers, see docs/guides/real.md#add-replace-and-remove-a-server'
const howToAdmit = (name: string, disk: string): string =>
  `Give ${name} its folder back. If that is lost, start ${name} with admit: '${disk}'`

/** A node's record of its own disk and of all others. */
export class Identity {
  /** A random name of this run of the node. */
  readonly start = randomName(6)
  /** A number that grows with each change of the record. */
  version = 0
  /** Whether this start is the first after an operator has admitted the node. */
  isAdmitted = false
  private stored!: Stored
  /** The list of this start, if the folder has another. The folder keeps its own, because a client may count on it. */
  private otherList: List | undefined
  private since = 0
  private isCreated = false
  private hasNumbers = false
  private seen: Record<string, Seen | undefined> = {}
  private seenIsStored = true

  constructor(
    private readonly name: string,
    private readonly servers: readonly string[],
    private readonly disk: RealDisk,
  ) {}

  private get isServer(): boolean {
    return this.servers.includes(this.name)
  }

  /** Reads the disk. @param admit - the id of the disk that this one replaces @throws InputError if the folder must not be used */
  load(admit: string | undefined): void {
    let [stored] = this.disk.read<Stored | undefined>(IDENTITY)
    this.isCreated = stored === undefined
    if (admit !== undefined && !(stored && replaces(stored.disk, admit)))
      stored = this.admitted(stored, admit)
    if (stored?.refusal !== undefined) throw new InputError('startNode.folder', stored.refusal)
    stored ??= { ...UNKNOWN, disk: `${randomName()}-1-${randomName()}` }
    this.stored = this.isServer
      ? { ...stored, servers: { ...stored.servers, [this.name]: stored.disk } }
      : stored
    this.since = this.disk.flushes
    this.seen = { ...this.disk.read<Identity['seen']>(SEEN).at(0) }
  }

  /** Gives the disk the id that follows the lost one. A copy of the lost folder keeps its data. A refused folder of another origin begins anew. */
  private admitted(stored: Stored | undefined, lost: string): Stored {
    this.isAdmitted = true
    const disk = `${originOf(lost)}-${countOf(lost) + 1}-${randomName()}`
    if (stored === undefined) return { ...UNKNOWN, disk }
    const { refusal, ...kept } = stored
    if (originOf(stored.disk) === originOf(lost)) return { ...kept, disk }
    if (refusal === undefined)
      throw new InputError(
        'startNode.admit',
        `found "${lost}", but the folder has the disk ${stored.disk}; expected an empty folder, or a copy of the lost one`,
      )
    this.disk.setAside(`journal-${stored.disk}`)
    this.isCreated = true
    return { ...UNKNOWN, disk }
  }

  /**
   * @param hasNumbers - whether this is a client whose folder keeps the numbers of its operations
   * @throws InputError if a server counts, and its folder was written with another list
   */
  describe(list: List, hasNumbers: boolean): void {
    const old = this.stored.list
    if (this.isServer && old !== UNKNOWN.list && !sameList(old, list)) this.otherList = list
    else this.stored = { ...this.stored, list }
    this.hasNumbers = hasNumbers
    if (list.isFirst) this.beginCounting()
    if (this.stored.counts) this.refuseOtherList()
  }

  /**
   * Notes that the process has read the list of servers, from which it may compute a majority. Returns whether that is new.
   *
   * @throws InputError if a server's folder was written with another list
   */
  beginCounting(): boolean {
    if (this.stored.counts) return false
    this.refuseOtherList()
    this.stored = { ...this.stored, counts: true }
    this.version++
    return true
  }

  private refuseOtherList(): void {
    if (this.otherList === undefined) return
    const { names } = this.stored.list
    throw new InputError(
      'startNode.servers',
      `the process counts ${this.otherList.names.join(', ')}, but its folder was written with ${names.join(', ')}. ${GROW}. If no node needs a majority, give each server the field firstMembers = ${JSON.stringify(names)}`,
    )
  }

  /** Makes the record durable, before anything that depends on it happens. */
  store(): void {
    if (JSON.stringify(this.disk.read(IDENTITY).at(0)) === JSON.stringify(this.stored)) return
    this.disk.replace(IDENTITY, [this.stored])
    this.disk.flush()
  }

  /** Writes how far the other disks have got. The next flush of the process takes it along. */
  storeSeen(): void {
    if (!this.seenIsStored) this.disk.replace(SEEN, [{ ...this.seen }])
    this.seenIsStored = true
  }

  knows(name: string): boolean {
    return (entryOf(this.stored.servers, name) ?? entryOf(this.stored.clients, name)) !== undefined
  }

  greetingFor(name: string, isClient: boolean): Greeting {
    const { isServer, since } = this
    const { disk, list, servers, clients } = this.stored
    const theirs = entryOf(isClient ? clients : servers, name)
    return {
      isServer,
      disk: isServer || this.hasNumbers ? disk : undefined,
      since,
      list,
      ignoresList: !this.stored.counts,
      servers,
      clients: isClient ? { [name]: theirs } : clients,
      seen: theirs === undefined ? undefined : this.seen[theirs],
    }
  }

  /** Returns why this node must not talk to another; undefined if it may. */
  objectionTo(name: string, start: string, greeting: Greeting): string | undefined {
    const { isServer, disk, since, list, servers } = greeting
    if (isServer !== this.servers.includes(name))
      return isServer
        ? `it is not in the option servers. ${GROW}`
        : 'it is a client with the name of a server'
    if (!this.agreesOn(greeting))
      return `it counts ${list.names.join(', ')}, and this node ${this.stored.list.names.join(', ')}. ${GROW}`
    const known = this.disputed(name, greeting)
    if (known !== undefined)
      return isServer
        ? `it has the disk ${disk} instead of ${known}. ${howToAdmit(name, known)}`
        : 'it has run with another folder'
    const [seenStart, flushes = 0] = this.seen[disk ?? ''] ?? []
    if (seenStart !== start && flushes > since) return 'its folder is an old or incomplete copy'
    const other = Object.keys(servers).find((one) =>
      conflict(servers[one], entryOf(this.stored.servers, one)),
    )
    return (
      other &&
      `it belongs to another cluster, in which ${other} has the disk ${servers[other]} instead of ${this.stored.servers[other]}`
    )
  }

  /** The list of a client must fit only if the servers cannot change their members: it may count their answers. */
  private agreesOn({ list, ignoresList, isServer: isOfServer }: Greeting): boolean {
    if (ignoresList === true && !this.stored.counts) return true
    const own = this.stored.list
    return (isOfServer !== this.isServer && (isOfServer ? list : own).isFirst) || sameList(list, own)
  }

  /** Returns the disk that a node should have, if it has another. */
  private disputed(name: string, { isServer, disk }: Greeting): string | undefined {
    const known = entryOf(isServer ? this.stored.servers : this.stored.clients, name)
    return known === undefined || disk === undefined || disk === known || replaces(disk, known)
      ? undefined
      : known
  }

  /**
   * Compares this node's folder with a server's record of it. If this node's folder is certainly the wrong one, that is stored. Otherwise, two servers
   * that have lost their folders could go on as a majority.
   *
   * @throws InputError in this case
   */
  examineSelf(name: string, greeting: Greeting, uptime: number): void {
    if (!greeting.isServer || !this.servers.includes(name) || this.disputed(name, greeting) !== undefined)
      return
    const refusal = this.isServer
      ? this.faultOfServer(name, greeting, uptime)
      : this.faultOfClient(name, greeting)
    if (refusal === undefined) return
    this.stored = { ...this.stored, refusal }
    this.store()
    throw new InputError('startNode.folder', refusal)
  }

  private faultOfServer(by: string, greeting: Greeting, uptime: number): string | undefined {
    const [{ disk, servers }, known] = [this.stored, entryOf(greeting.servers, this.name)]
    if (known === undefined || replaces(disk, known)) return undefined
    if (known === disk)
      return this.isBehind(greeting)
        ? `${by} has seen later data of ${this.name}, so this folder is an old or incomplete copy. ${howToAdmit(this.name, disk)}`
        : undefined
    // An established server does not end for a stranger, which may itself have the folder of another cluster.
    const isNew = Object.keys(servers).length === 1 || (this.isCreated && uptime < YOUTH)
    return isNew || replaces(known, disk)
      ? `${by} knows ${this.name} with the disk ${known}, and this folder has another. ${howToAdmit(this.name, known)}`
      : undefined
  }

  private faultOfClient(by: string, greeting: Greeting): string | undefined {
    const known = entryOf(greeting.clients, this.name)
    if (!this.hasNumbers || known === undefined || (known === this.stored.disk && !this.isBehind(greeting)))
      return undefined
    return `${by} knows ${this.name} with another or a later folder, so operations could be mistaken for earlier ones. Leave out the option folder, or use a new name`
  }

  private isBehind({ seen }: Greeting): boolean {
    return seen !== undefined && seen[0] !== this.start && seen[1] > this.since
  }

  /** Adopts the ids in the greeting of an accepted node. Returns whether any was new. A client cannot tell a server anything but its own disk. */
  learn(name: string, greeting: Greeting): boolean {
    const [servers, clients] = [{ ...this.stored.servers }, { ...this.stored.clients }]
    const told = greeting.isServer ? greeting : { servers: {}, clients: { [name]: greeting.disk } }
    for (const [one, disk] of Object.entries(told.servers as Disks))
      if (one !== this.name && (entryOf(servers, one) === undefined || replaces(disk!, servers[one]!)))
        servers[one] = disk
    for (const [one, disk] of Object.entries(this.isServer ? told.clients : {}))
      if (disk !== undefined) clients[one] = (entryOf(clients, one) ?? disk) === disk ? disk : SEVERAL
    const stored = { ...this.stored, servers, clients }
    if (JSON.stringify(stored) === JSON.stringify(this.stored)) return false
    this.stored = stored
    this.version++
    this.store()
    return true
  }

  /** Notes the number of flushes that a message of an accepted node names. */
  heard(disk: string | undefined, start: string, flushes: number): void {
    if (disk === undefined || flushes <= (this.seen[disk]?.[1] ?? 0)) return
    this.seen[disk] = [start, flushes]
    this.seenIsStored = false
  }
}
