import { type Mutant, type ProcessFactory, services } from 'seedbed'
import { mutantsOf } from '../../common/mutants-of.js'
import {
  CustomerProgram,
  customerProgram,
  type ProgramRequest,
  ReleasePipeline,
  releasePipeline,
} from '../releases.js'
import type { Migration, Row } from '../schema.js'

const mutant = mutantsOf(
  'mesh',
  'deploy-schema-change',
  (changed: Readonly<Record<string, ProcessFactory>>) => services.with(changed),
)

const inPrograms = (program: typeof CustomerProgram): Readonly<Record<string, ProcessFactory>> => {
  const changed = customerProgram.with(program)
  return { 'web-1': changed, 'web-2': changed, 'web-3': changed }
}

/** Mistakes with releases that change a schema. */
export const releaseMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'column-dropped-at-once',
      summary:
        'a column is dropped in the release that stops using it: the old programs that still run need it, and a rollback does, too',
      source: 'LerianStudio/midaz#1615',
      caughtBy: 'schema-fits-programs',
      difficulty: 'd0',
    },
    {
      pipeline: releasePipeline.with(
        class extends ReleasePipeline {
          protected override migrationsOf(release: number): readonly Migration[] {
            return super.migrationsOf(release === 3 ? 4 : release)
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'writes-the-new-column-only',
      summary:
        'the first release that reads the new column no longer writes the old one: programs of the previous release read old values',
      source: 'M. Fowler, "ParallelChange" (2014); GitLab, "Avoiding downtime in migrations"',
      caughtBy: 'programs-keep-their-release',
      difficulty: 'd0',
    },
    inPrograms(
      class extends CustomerProgram {
        protected override rowOf(value: string, release: number): Row {
          return super.rowOf(value, release === 2 ? 3 : release)
        }
      },
    ),
  ),
  mutant(
    {
      name: 'release-without-draining',
      summary:
        'a program confirms a release while queries of the old one are under way: a write can arrive after the copy',
      source: 'M. Fowler, "ParallelChange" (2014)',
      caughtBy: 'programs-keep-their-release',
      difficulty: 'd0',
    },
    inPrograms(
      class extends CustomerProgram {
        protected override async drain(): Promise<void> {}
      },
    ),
  ),
  mutant(
    {
      name: 'values-not-copied',
      summary: 'programs read the new column, although the old values were not copied into it',
      source: 'M. Fowler, "ParallelChange" (2014)',
      caughtBy: 'releases-go-step-by-step',
      difficulty: 'd0',
    },
    {
      pipeline: releasePipeline.with(
        class extends ReleasePipeline {
          protected override migrationsOf(release: number): readonly Migration[] {
            return super.migrationsOf(release).filter(({ type }) => type !== 'copy')
          }
        },
      ),
    },
  ),
  mutant(
    {
      name: 'timeout-means-no-row',
      summary: 'a program answers as if there were no row when the database is silent',
      source: 'M. Herlihy, J. Wing, "Linearizability" (1990)',
      caughtBy: 'linearizable',
      difficulty: 'd1',
    },
    inPrograms(
      class extends CustomerProgram {
        override serve(request: ProgramRequest): Promise<string | null | true> {
          return super.serve(request).catch(() => null)
        }
      },
    ),
  ),
]
