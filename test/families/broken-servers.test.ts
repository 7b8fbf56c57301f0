import { expect, it } from 'vitest'
import { services, variant, type Scenario } from 'seedbed'
import { Autoscaler, controllerManager, PodScheduler } from 'seedbed/protocols/orchestrator'
import { EndpointsController } from '../../protocols/orchestrator/placement.js'
import { CertificateAuthority, certificateAuthority, type SigningRequest } from 'seedbed/protocols/mesh'
import { meshExpiredCertificates, mutants, orchestratorAutoscaling, scenarios } from 'seedbed/scenarios'
import { campaign } from 'seedbed/search'

// Guarantees that stand beside a stricter conformance rule. No mutant names them, because the rule reports it first.

/** Returns a mutant as the server of a user, which no conformance rule judges. */
function asVariant(name: string): Scenario {
  const { scenario, server, client } = mutants.find((one) => one.name === name)!
  return variant(
    scenarios.find((one) => one.name === scenario)!,
    { server, client },
  )
}

function withControllers(of: Scenario, classes: Parameters<typeof controllerManager.with>[0]): Scenario {
  const manager = controllerManager.with(classes)
  return variant(of, { server: services.with({ 'controllers-1': manager, 'controllers-2': manager }) })
}

class NeverScales extends Autoscaler {
  override async sync(): Promise<void> {}
}

class NeverScalesDown extends Autoscaler {
  protected override stabilized({ replicas }: { readonly replicas: number }, recommended: number): number {
    return Math.max(replicas, recommended)
  }
}

class InventsAMachine extends PodScheduler {
  override async sync(): Promise<void> {
    for (const pod of this.objects.all('Pod'))
      if (pod.node === undefined) await this.api.update({ ...pod, node: 'node-9' })
  }
}

class ListsNoPods extends EndpointsController {
  protected override addressesOf(): [] {
    return []
  }
}

class SignsForOthers extends CertificateAuthority {
  override serve(request: SigningRequest): ReturnType<CertificateAuthority['serve']> {
    return super.serve(request, 'somebody-else')
  }
}
const forging = variant(meshExpiredCertificates, {
  server: services.with({ authority: certificateAuthority.with(SignsForOthers) }),
})

it.each<[string, Scenario, number]>([
  ['certificates-need-a-proof', forging, 0],
  ['dead-hosts-get-nothing', asVariant('list-read-once'), 2],
  ['locks-are-released', asVariant('abort-keeps-locks'), 0],
  ['reservations-are-kept', asVariant('flash-sale-one-time-for-all'), 0],
  ['silent-primaries-are-replaced', asVariant('silent-primary-stays'), 32],
  ['jobs-start-once', asVariant('suspension-ignored'), 0],
  ['recreated-pods-do-not-overlap', asVariant('recreate-ignores-terminating-pods'), 0],
  ['overload-adds-replicas', withControllers(orchestratorAutoscaling, { autoscaler: NeverScales }), 0],
  ['replicas-fit-the-load', withControllers(orchestratorAutoscaling, { autoscaler: NeverScalesDown }), 0],
  ['pods-get-an-open-machine', withControllers(orchestratorAutoscaling, { scheduler: InventsAMachine }), 0],
  ['endpoints-follow-pods', withControllers(orchestratorAutoscaling, { endpoints: ListsNoPods }), 0],
])(
  'the guarantee %s detects a faulty server while implementation-specific checks are off',
  async (check, scenario, from) => {
    const { failures } = await campaign(scenario, { seeds: 60, from, bail: true })
    expect(failures[0].violations.map((violation) => violation.check)).toContain(check)
  },
)
