import { hashString, mix } from '../../src/engine/kernel/internal.js'
import type { RandomStream, NodeId } from 'seedbed'
import { Ring } from 'seedbed/protocols/quorum-store'
import type { Picker, PickRequest, UpstreamHost } from './picker.js'

/** Returns a 32-bit hash of a name. Different salts give independent hashes. */
function saltedHash(name: string, salt: number): number {
  return mix(mix(hashString(name), salt), salt + 1) >>> 0
}

/** Returns the hosts in the order of their names. */
function byName<H extends { readonly id: string }>(hosts: readonly H[]): H[] {
  return [...hosts].sort((one, other) => (one.id < other.id ? -1 : 1))
}

/** The number of hosts that are tried for a client whose own host gets no requests. */
const TRIES = 20

/**
 * Chooses by the address of the client, like `ip_hash` of nginx: clients whose IPv4 addresses share the first three numbers share
 * a host. If this host gets no requests, its clients are spread over the others; all other clients stay where they are. Ignores
 * weights.
 * @public
 */
export class ClientAddress implements Picker {
  readonly name = 'client-address'
  readonly byKey = true

  pick(hosts: readonly UpstreamHost[], { key, members }: PickRequest): UpstreamHost | undefined {
    const ordered = byName(this.candidates(hosts, members))
    for (let tried = 0; tried < TRIES; tried++) {
      const host = ordered[saltedHash(this.networkOf(key), tried) % ordered.length]
      if (hosts.includes(host)) return host
    }
    return hosts[0]
  }

  /**
   * Returns the hosts that clients are assigned to. They include hosts that get no requests now, so that these keep their
   * clients.
   */
  protected candidates(
    _hosts: readonly UpstreamHost[],
    members: readonly UpstreamHost[],
  ): readonly UpstreamHost[] {
    return members
  }

  /** Returns the first three numbers of an IPv4 address, and any other address as it is. */
  protected networkOf(address: string): string {
    return /^(\d+\.\d+\.\d+)\.\d+$/.exec(address)?.[1] ?? address
  }
}

/** Options of `Maglev`. @internal */
export interface MaglevOptions {
  /** The number of entries of the table: a prime, much larger than the number of hosts. Default: 65,537. */
  readonly tableSize?: number
}

/**
 * Hashes with a table in which all hosts have the same number of entries (D. Eisenbud et al., "Maglev: A Fast and Reliable
 * Software Network Load Balancer", NSDI 2016, §3.4). Each host has its own order of preferred entries, and the hosts take turns.
 * Ignores weights.
 * @public
 */
export class Maglev implements Picker {
  readonly name = 'maglev'
  readonly byKey = true
  private readonly tableSize: number
  private hosts: readonly UpstreamHost[] = []
  protected table: readonly UpstreamHost[] = []

  /** @param _random - unused, because the key decides; all pickers have this parameter */
  constructor(_random?: RandomStream, { tableSize = 65_537 }: MaglevOptions = {}) {
    if (!isPrime(tableSize)) throw new RangeError(`tableSize is ${tableSize}, but must be a prime`)
    this.tableSize = tableSize
  }

  pick(hosts: readonly UpstreamHost[], { key }: PickRequest): UpstreamHost | undefined {
    if (hosts !== this.hosts) {
      this.hosts = hosts
      this.table = this.fill(this.ordered(hosts))
    }
    return this.table[saltedHash(key, 1) % this.tableSize]
  }

  /** Returns the hosts in an order that does not depend on the list. Otherwise two balancers would disagree. */
  protected ordered(hosts: readonly UpstreamHost[]): readonly UpstreamHost[] {
    return byName(hosts)
  }

  private fill(hosts: readonly UpstreamHost[]): readonly UpstreamHost[] {
    const { tableSize } = this
    const table = Array.from<UpstreamHost | undefined>({ length: tableSize })
    const wishes = hosts.map(({ id }) => this.wishesOf(id))
    for (let filled = 0; filled < tableSize;)
      for (let i = 0; i < hosts.length && filled < tableSize; i++, filled++) {
        const wish = wishes[i]
        while (table[wish.next] !== undefined) wish.next = (wish.next + wish.skip) % tableSize
        table[wish.next] = hosts[i]
      }
    return table as UpstreamHost[]
  }

  /**
   * Returns the first preferred entry of a host and the distance between its preferred entries. The table size is a prime, so
   * each host reaches every entry.
   */
  private wishesOf(id: NodeId): { next: number; readonly skip: number } {
    return {
      next: saltedHash(id, 2) % this.tableSize,
      skip: (saltedHash(id, 3) % (this.tableSize - 1)) + 1,
    }
  }
}

function isPrime(n: number): boolean {
  if (!Number.isInteger(n) || n < 2) return false
  for (let divisor = 2; divisor * divisor <= n; divisor++) if (n % divisor === 0) return false
  return true
}

/** Options of `RingHash`. @internal */
export interface RingHashOptions {
  /** The number of points of each host on the ring. Default: 128. */
  readonly virtualNodes?: number
  /** The largest load of a host relative to the mean, at least 1; Infinity for no limit. Default: 1.25. */
  readonly balance?: number
}

/** Returns how many active requests a host may have, including the next one, if there are `total` in all. @internal */
export function boundOfLoad(balance: number, total: number, hosts: number): number {
  // The tolerance compensates for rounding: 1.1 * 50 is above 55.
  return Math.ceil((balance * (total + 1)) / hosts - 1e-9)
}

/**
 * Consistent hashing with bounded loads (V. Mirrokni, M. Thorup & M. Zadimoghaddam, 2016). A request goes to the first host
 * clockwise of its key that is not full. Ignores weights.
 * @public
 */
export class RingHash implements Picker {
  readonly name = 'ring-hash'
  readonly byKey = true
  /** The options that the checks read. */
  readonly ringOptions: RingHashOptions
  private readonly balance: number
  private ring: Ring
  private hosts: readonly UpstreamHost[] = []

  /** @param _random - unused, because the key decides; all pickers have this parameter */
  constructor(_random?: RandomStream, { virtualNodes, balance = 1.25 }: RingHashOptions = {}) {
    if (!(balance >= 1)) throw new RangeError(`balance is ${balance}; it must be 1 or more`)
    this.ring = this.emptyRing(virtualNodes)
    this.balance = balance
    this.ringOptions = { balance, ...(virtualNodes !== undefined && { virtualNodes }) }
  }

  pick(hosts: readonly UpstreamHost[], { key }: PickRequest): UpstreamHost | undefined {
    if (hosts !== this.hosts) this.placeOnRing(hosts)
    const total = hosts.reduce((sum, { active }) => sum + active, 0)
    const bound = boundOfLoad(this.balance, total, hosts.length)
    return this.clockwise(this.ring, key, hosts.length)
      .map((id) => hosts.find((host) => host.id === id)!)
      .find((host) => !this.isFull(host, bound))
  }

  protected emptyRing(virtualNodes?: number): Ring {
    return new Ring({ virtualNodes })
  }

  protected isFull({ active }: UpstreamHost, bound: number): boolean {
    return active >= bound
  }

  /** Returns each host once, in the order in which they are tried. */
  protected clockwise(ring: Ring, key: string, hosts: number): readonly NodeId[] {
    return ring.preferenceList(key, hosts)
  }

  /** Adds new hosts to the ring and removes old ones. */
  private placeOnRing(hosts: readonly UpstreamHost[]): void {
    const ids = new Set(hosts.map(({ id }) => id))
    const before = new Set(this.ring.nodes)
    for (const id of before) if (!ids.has(id)) this.ring = this.ring.without(id)
    for (const id of ids) if (!before.has(id)) this.ring = this.ring.with(id)
    this.hosts = hosts
  }
}
