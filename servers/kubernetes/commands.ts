import { isDeepStrictEqual } from 'node:util'
import { Declarations, withFields } from '../../protocols/orchestrator/internal.js'
import type { EventLoss } from '../../protocols/orchestrator/trial/trial.js'
import { InputError } from 'seedbed'
import { type Effects, shown } from 'seedbed/server'
import type { ApiServer } from './api-server.js'
import { ApiError } from './errors.js'
import { KINDS } from './kinds.js'
import { Objects } from './objects.js'
import type { KubernetesManifest } from './resource.js'
import type { Store } from './store.js'
import type { Definition, Target } from './target.js'

/** The author of the changes that `declare` makes. No node can have this name. */
export const USER = '/user'

/** Carries out the commands of a trial: `declare`, `lose-event` and `stall-caches`. */
export class Commands {
  private loss: EventLoss | undefined
  /** The event that was lost last. */
  private lost: (EventLoss & { readonly revision: number }) | undefined
  private readonly objects: Objects
  private readonly declarations = new Declarations<KubernetesManifest>({
    keyOf: ({ kind, metadata }) => `${kind}/${metadata.namespace ?? 'default'}/${metadata.name}`,
    put: (manifest, earlier) => this.put(manifest, earlier),
    remove: (manifest) => this.remove(manifest),
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  })

  constructor(
    private readonly effects: Effects,
    private readonly store: Store,
    private readonly servers: readonly ApiServer[],
  ) {
    this.objects = new Objects(store, USER)
  }

  operate(command: string, given: unknown): Promise<void> | undefined {
    if (command === 'lose-event') this.loss = given as EventLoss
    else if (command === 'stall-caches')
      for (const server of this.servers.slice(1)) server.stall(given as number)
    else if (command === 'declare') {
      // A run without disturbances must have current caches.
      for (const server of this.servers) server.stallOnlyOnCommand()
      return this.declarations.declare(given as readonly KubernetesManifest[])
    } else
      throw new InputError(
        'faults',
        `${shown(command)} is not a command of kubernetes: use declare, lose-event or stall-caches`,
      )
    return undefined
  }

  /** Counts a watch event for a node. If it is to be lost, returns the time until its watch ends, ms. */
  loses(node: string | undefined, revision: number): number | undefined {
    const { loss, lost, effects } = this
    // All watches of the node lose it, because the first may be left over from before a crash.
    if (lost?.revision === revision && lost.controller === node) return lost.lasting
    if (loss === undefined || loss.controller !== node) return undefined
    this.loss = loss.nth > 1 ? { ...loss, nth: loss.nth - 1 } : undefined
    if (this.loss !== undefined) return undefined
    this.lost = { ...loss, revision }
    effects.attempt(() => effects.env.note('watch-event-lost', { revision }), undefined)
    return loss.lasting
  }

  private put(manifest: KubernetesManifest, earlier: KubernetesManifest | undefined): boolean {
    const target = this.targetOf(manifest)
    const present = this.store.get(target.resource, target.namespace, manifest.metadata.name)
    if (present === undefined) return this.create(target, manifest)
    if (present.metadata.deletionTimestamp !== undefined) return false
    const metadata = { ...present.metadata }
    for (const map of ['labels', 'annotations'] as const) {
      const entries = withFields(metadata[map] ?? {}, earlier?.metadata[map], manifest.metadata[map])
      metadata[map] = Object.keys(entries).length > 0 ? entries : undefined
    }
    // The server has added to the spec of these kinds, and forbids changes of it.
    const isKept =
      /^(jobs|pods|persistentvolumeclaims)$/.test(target.resource) &&
      isDeepStrictEqual(earlier?.spec, manifest.spec)
    this.objects.update(target, {
      ...withFields(present, earlier, manifest),
      ...(isKept && { spec: present.spec }),
      metadata,
    })
    return true
  }

  private create(target: Target, manifest: KubernetesManifest): boolean {
    try {
      this.objects.create(target, manifest)
      return true
    } catch (error) {
      // The namespace may be part of the state, and still be deleted.
      const isEarly = error instanceof ApiError && error.code === 403
      if (!isEarly) throw error
      return false
    }
  }

  private remove(manifest: KubernetesManifest): boolean {
    const { resource, namespace } = this.targetOf(manifest)
    const present = this.store.get(resource, namespace, manifest.metadata.name)
    if (present !== undefined) this.objects.remove(resource, present)
    return true
  }

  /** Finds the resource of a kind. Without a definition, a custom resource has the English plural of its kind, and a namespace. */
  private targetOf({ apiVersion, kind, metadata }: KubernetesManifest): Target {
    const known = KINDS.find((one) => one.kind === kind && one.apiVersion === apiVersion)
    const [group] = apiVersion.split('/')
    const definition = this.store
      .list('customresourcedefinitions')
      .map(({ spec }) => spec as unknown as Definition)
      .find((one) => one.group === group && one.names.kind === kind)
    const resource = known?.resource ?? `${definition?.names.plural ?? pluralOf(kind.toLowerCase())}.${group}`
    const isNamespaced = known?.namespaced ?? definition?.scope !== 'Cluster'
    const namespace = isNamespaced ? (metadata.namespace ?? 'default') : undefined
    return { apiVersion, resource, known, namespace, name: metadata.name, sub: undefined }
  }
}

const pluralOf = (word: string): string =>
  /(s|x|z|ch|sh)$/.test(word) ? `${word}es` : `${word.replace(/([^aeiou])y$/, '$1ie')}s`
