import { expect, it } from 'vitest'
import { services, variant } from 'seedbed'
import { LeaseServer, leaseServer } from 'seedbed/protocols/locks'
import { QueueBroker, queueBroker, type Subscription } from 'seedbed/protocols/work-queue'
import { leaseLock, workQueue } from 'seedbed/scenarios'
import { campaign } from 'seedbed/search'

const broker = (changed: typeof QueueBroker) =>
  variant(workQueue, { server: services.with({ broker: queueBroker.with(changed) }), conformance: true })
const lock = (changed: typeof LeaseServer) =>
  variant(leaseLock, { server: services.with({ lock: leaseServer.with(changed) }) })

const heartbeatsIgnored = broker(
  class extends QueueBroker {
    protected override handleSubscription(message: Subscription, from: string): void {
      if (this.consumers.get(from)?.life !== message.life) super.handleSubscription(message, from)
    }
  },
)
const givesUpEarly = broker(
  class extends QueueBroker {
    protected override isPoison({ deliveries }: { readonly deliveries: number }): boolean {
      return deliveries > 1
    }
  },
)
const keepsReleased = lock(
  class extends LeaseServer {
    protected override release(name: string, owner: string): boolean {
      return this.holder(name)?.owner === owner
    }
  },
)
const tokensAnew = lock(
  class extends LeaseServer {
    override start(): void {
      this.lastToken = 0
    }
  },
)

it.each([
  ['redelivered-for-cause', heartbeatsIgnored],
  ['dead-letters-for-cause', givesUpEarly],
  ['released-is-free', keepsReleased],
  ['tokens-grow', tokensAnew],
])('the check %s detects a faulty server that does not log its own mistake', async (check, scenario) => {
  const { failures } = await campaign(scenario, { seeds: 5, bail: true })
  expect(failures[0].violations[0].check).toBe(check)
})
