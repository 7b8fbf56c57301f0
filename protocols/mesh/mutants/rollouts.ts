import { type Mutant, type ProcessFactory, services } from 'seedbed'
import { mutantsOf } from '../../common/mutants-of.js'
import type { ConfigPart, MeshConfig, Subscribe, Weight } from '../config.js'
import { ControlPlane, controlPlane, differs } from '../control-plane.js'
import { MeshHost } from '../host.js'
import { MeshProxy, meshProxy } from '../proxy.js'

const mutant = mutantsOf('mesh', 'mesh-partial-config', (changed: Readonly<Record<string, ProcessFactory>>) =>
  services.with(changed),
)

const inProxies = (proxy: typeof MeshProxy): Readonly<Record<string, ProcessFactory>> => {
  const changed = meshProxy.with(proxy)
  return { 'proxy-1': changed, 'proxy-2': changed }
}

const inHosts = (host: typeof MeshHost): Readonly<Record<string, ProcessFactory>> => ({
  'host-1': host,
  'host-2': host,
})

/** Mistakes of control planes, proxies and hosts. */
export const rolloutMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'routes-before-clusters',
      summary: 'a proxy gets a new route before the cluster that it names, and answers 503 in between',
      source: 'envoyproxy/envoy#13910',
      caughtBy: 'steps-wait-for-confirmations',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override order(): readonly ConfigPart[] {
            return ['listeners', 'routes', 'clusters', 'endpoints']
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'cluster-without-endpoints',
      summary:
        'a change of a cluster is sent without its endpoints, because they are the same: the proxy waits for them, and has none after 15 s',
      source: 'istio/istio#28402',
      caughtBy: 'requests-find-a-host',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override isNeeded(part: ConfigPart, before: Partial<MeshConfig>, config: MeshConfig) {
            return differs(part, before, config)
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'old-version-removed-early',
      summary: 'the old version loses its hosts when the new one has started, while it still gets requests',
      source: 'argoproj/argo-rollouts#2050, #4390',
      caughtBy: 'steps-wait-for-confirmations',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override neededVersions(): readonly string[] {
            const { aborted, latest } = this.state
            return aborted ? super.neededVersions() : [latest]
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'abort-removes-the-latest-version',
      summary:
        'an abort removes the latest version: without a rollout that is the stable one, and the application has no hosts',
      source: 'argoproj/argo-rollouts#1292',
      caughtBy: 'steps-wait-for-confirmations',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override neededVersions(): readonly string[] {
            const { aborted, latest } = this.state
            return super.neededVersions().filter((version) => !aborted || version !== latest)
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'stops-without-draining',
      summary: 'hosts stop a version as soon as no route names it: requests that are under way fail',
      source: 'Envoy documentation, draining',
      caughtBy: 'versions-drain',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override async drain(): Promise<void> {}
        },
      ),
    },
  ),
  mutant(
    {
      name: 'one-proxy-is-enough',
      summary:
        'a rollout continues when one proxy has the routes: the other one sends requests to a stopped version',
      source: 'Envoy documentation, xDS protocol',
      caughtBy: 'routes-follow-commands',
      difficulty: 'd1',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override isPublished(done: readonly boolean[]): boolean {
            return done.some(Boolean)
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'restarted-proxy-stays-empty',
      summary: 'a restarted proxy gets only the parts that have changed since its last connection',
      source: 'Envoy documentation, xDS protocol',
      caughtBy: 'proxies-are-configured',
      difficulty: 'd1',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          override receive({ connection }: Subscribe, proxy: string): void {
            this.connections.set(proxy, { connection, config: this.connections.get(proxy)?.config ?? {} })
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'late-update-applied',
      summary: 'a proxy applies an update that a later one has overtaken',
      source: 'Envoy documentation, xDS protocol',
      caughtBy: 'updates-keep-their-order',
      difficulty: 'd1',
    },
    inProxies(
      class extends MeshProxy {
        protected override isLate(): boolean {
          return false
        }
      },
    ),
  ),
  mutant(
    {
      name: 'canary-gets-everything',
      summary: 'a proxy ignores the weights, and sends all requests to the first cluster of a route',
      source: 'Envoy documentation, traffic splitting',
      caughtBy: 'canaries-get-their-share',
      difficulty: 'd0',
    },
    inProxies(
      class extends MeshProxy {
        protected override choose(route: readonly Weight[]): string {
          return route[0].cluster
        }
      },
    ),
  ),
  mutant(
    {
      name: 'silence-means-not-applied',
      summary:
        'an update without an answer counts as not applied: after an abort, the proxy keeps the route to the canary',
      source: 'Envoy documentation, xDS protocol',
      caughtBy: 'steps-wait-for-confirmations',
      difficulty: 'd1',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override afterSilence(before: Partial<MeshConfig>): Partial<MeshConfig> {
            return before
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'weights-swapped',
      summary: 'a canary gets the share of the stable version',
      source: 'Envoy documentation, traffic splitting',
      caughtBy: 'routes-follow-commands',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override weights(): readonly Weight[] {
            const route = super.weights()
            return route.map(({ cluster }, n) => ({ cluster, percent: route.at(-1 - n)!.percent }))
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'old-versions-stay',
      summary: 'versions without requests keep their hosts for ever',
      source: 'Argo Rollouts documentation, scaleDownDelaySeconds',
      caughtBy: 'rollouts-end',
      difficulty: 'd0',
    },
    {
      control: controlPlane.with(
        class extends ControlPlane {
          protected override neededVersions(): readonly string[] {
            return [...new Set([...this.state.running, ...super.neededVersions()])]
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'update-for-an-old-connection',
      summary: 'a restarted proxy accepts a part that was made for the configuration that it had before',
      source: 'Envoy documentation, xDS protocol',
      caughtBy: 'proxies-use-their-configuration',
      difficulty: 'd1',
    },
    inProxies(
      class extends MeshProxy {
        protected override isOwn(): boolean {
          return true
        }
      },
    ),
  ),
  mutant(
    {
      name: 'late-command-applied',
      summary: 'a host carries out a command that a later one has overtaken',
      source: 'M. Kleppmann, "How to do distributed locking" (2016): fencing tokens',
      caughtBy: 'hosts-keep-their-versions',
      difficulty: 'd1',
    },
    inHosts(
      class extends MeshHost {
        protected override isLate(): boolean {
          return false
        }
      },
    ),
  ),
]
