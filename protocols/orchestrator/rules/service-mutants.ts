import { type Env, type Mutant, type ProcessFactory, services } from 'seedbed'
import type { Context } from 'seedbed/protocols/service'
import { mutantsOf } from '../../common/mutants-of.js'
import { ApiServer, type ListQuery, orchestratorApi, type Removal } from '../api-server.js'
import { DatabaseOperator, databaseOperator } from '../database-operator.js'
import { CronJobController, GarbageCollector, JobController, jobLimits } from '../maintenance/cron-jobs.js'
import { Drainer } from '../maintenance/drainer.js'
import type { ObjectOf } from '../objects.js'
import { CanaryPipeline } from '../release-pipeline.js'

type Changed = Readonly<Record<string, ProcessFactory>>

const mutant = mutantsOf('orchestrator', 'orchestrator-rolling-update', (changed: Changed) =>
  services.with(changed),
)

const inApiServers = (server: typeof ApiServer): Changed => {
  const changed = orchestratorApi.with(server)
  return { 'api-1': changed, 'api-2': changed }
}

class Unwatched extends CanaryPipeline {
  protected override async isGood(): Promise<boolean> {
    return true
  }
}

/** Mistakes of API servers, and of the controllers that run on their own nodes, that break one of their rules. */
export const serviceMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'current-list-from-the-cache',
      summary: 'an API server answers each list from its cache',
      source: 'Kubernetes documentation, "Kubernetes API Concepts"',
      caughtBy: 'lists-are-fresh',
      difficulty: 'd0',
    },
    inApiServers(
      class extends ApiServer {
        override list(query: ListQuery, context: Context) {
          return super.list({ ...query, atLeast: query.atLeast ?? 0 }, context)
        }
      },
    ),
  ),
  mutant(
    {
      name: 'deletion-without-a-mark',
      summary: 'an API server removes the object of a running pod at once',
      source: 'Kubernetes documentation, "Kubernetes API Concepts"',
      caughtBy: 'writes-keep-their-conditions',
      difficulty: 'd0',
    },
    inApiServers(
      class extends ApiServer {
        override remove(removal: Removal, context: Context) {
          return super.remove({ ...removal, now: true }, context)
        }
      },
    ),
  ),
  mutant(
    {
      name: 'webhook-not-asked',
      summary: 'an API server creates pods without the consent of the webhook',
      source: 'Kubernetes documentation, "Dynamic Admission Control"',
      caughtBy: 'pods-are-admitted',
      difficulty: 'd0',
      scenario: 'orchestrator-drain',
    },
    inApiServers(
      class extends ApiServer {
        protected override needsAdmission(): boolean {
          return false
        }
      },
    ),
  ),
  mutant(
    {
      name: 'job-deleted-by-name',
      summary: 'the garbage collector deletes jobs without their uid',
      source: 'Kubernetes documentation, "Garbage Collection"',
      caughtBy: 'clients-ask-rightly',
      difficulty: 'd0',
      scenario: 'orchestrator-cron-jobs',
    },
    {
      collector: class extends GarbageCollector {
        protected override async remove({ name }: ObjectOf<'Job'>): Promise<void> {
          await this.api.remove({ kind: 'Job', name })
        }
      },
    },
  ),
  mutant(
    {
      name: 'drain-does-not-wait',
      summary: 'a drain ends after its first attempt to evict the pods',
      source: 'Kubernetes documentation, "Safely Drain a Node"',
      caughtBy: 'drains-are-complete',
      difficulty: 'd0',
      scenario: 'orchestrator-drain',
    },
    {
      drainer: class extends Drainer {
        protected override async isEmptied(machine: string): Promise<boolean> {
          await super.isEmptied(machine)
          return true
        }
      },
    },
  ),
  mutant(
    {
      name: 'suspension-ignored',
      summary: 'a suspended cron job still starts jobs',
      source: 'Kubernetes documentation, "CronJob"',
      caughtBy: 'jobs-follow-their-schedule',
      difficulty: 'd0',
      scenario: 'orchestrator-cron-jobs',
    },
    {
      cron: class extends CronJobController {
        protected override isSuspended(): boolean {
          return false
        }
      },
    },
  ),
  mutant(
    {
      name: 'no-back-off',
      summary: 'a job starts its next pod at once after a failure',
      source: 'Kubernetes documentation, "Jobs"',
      caughtBy: 'jobs-back-off',
      difficulty: 'd0',
      scenario: 'orchestrator-cron-jobs',
    },
    {
      jobs: class extends JobController {
        protected override backOff(): number {
          return 0
        }
      },
    },
  ),
  mutant(
    {
      name: 'back-off-too-long',
      summary: 'a job waits for the longest pause after its first failure',
      source: 'Kubernetes documentation, "Jobs"',
      caughtBy: 'jobs-run-in-time',
      difficulty: 'd0',
      scenario: 'orchestrator-cron-jobs',
    },
    {
      jobs: class extends JobController {
        protected override backOff(): number {
          return jobLimits.longestBackOff
        }
      },
    },
  ),
  mutant(
    {
      name: 'canary-not-watched',
      summary: 'a pipeline gives a revision all pods without looking at its errors',
      source: 'Argo Rollouts documentation, "Analysis"',
      caughtBy: 'releases-are-judged',
      difficulty: 'd0',
      scenario: 'orchestrator-strategies',
    },
    { pipeline: (env: Env) => new Unwatched(env, 1) },
  ),
  mutant(
    {
      name: 'volume-deleted-while-running',
      summary: 'the operator deletes a volume before its database has stopped',
      source: 'Kubernetes documentation, "Finalizers"',
      caughtBy: 'databases-end-in-order',
      difficulty: 'd0',
      scenario: 'orchestrator-time-travel',
    },
    {
      operator: databaseOperator.with(
        class extends DatabaseOperator {
          protected override async stop(): Promise<void> {}
        },
      ),
    },
  ),
]
