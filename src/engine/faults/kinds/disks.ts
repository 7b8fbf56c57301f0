import type { DiskTrouble, SimulatedDisk } from '../../storage/index.js'
import {
  inMs,
  logUniform,
  onNode,
  rounded,
  time,
  type FaultRecord,
  type FaultRecords,
  type OnNode,
} from './kind.js'
import { hasten, holdDown, type Inject, restartIfFree, type Touch } from './site.js'

export type DiskFault =
  | (OnNode & { readonly fault: 'torn-write' })
  | (OnNode & { readonly fault: 'partial-write' })
  | (OnNode & { readonly fault: 'corrupt-record' })
  | (OnNode & { readonly fault: 'lost-record' })
  | (OnNode & { readonly fault: 'disk-full' })
  | (OnNode & { readonly fault: 'disk-slow'; readonly by: number })
  | (OnNode & { readonly fault: 'lying-flush' })
  /** The node crashes, and restarts on a new machine with an empty disk. */
  | (OnNode & { readonly fault: 'new-disk' })

/** Wraps an injector that damages stored data. It skips installed (real) servers, whose files are not on the simulated disk. */
const damaging =
  (inject: Inject<OnNode>): Inject<OnNode> =>
  (site, fault, touch) => {
    const { belongings } = site.world.nodeNamed(fault.node)
    touch.isNotApplied = [...belongings.values()].some(({ hasRealFiles }) => hasRealFiles === true)
    return touch.isNotApplied ? undefined : inject(site, fault, touch)
  }

/** A fault whose damage shows only after a crash between a write and its flush. The crash is part of the drawn faults. */
const damagedWrite = <K extends 'torn-write' | 'partial-write'>(
  kind: K,
  describe: (node: string) => string,
): FaultRecord<OnNode & { readonly fault: K }> => ({
  fields: onNode,
  describe: ({ node }) => describe(node),
  draw: (random, { span, node }) => [
    { ...span, fault: kind, node },
    { ...span, fault: 'crash', node, afterEffects: random.int(1, 12) },
  ],
  inject: damaging(({ disks }, { node }, touch) => impose(disks.get(node)!, { kind }, touch)),
  strike: { role: 'degrades node' },
})

export const diskFaults: FaultRecords<DiskFault> = {
  'torn-write': damagedWrite('torn-write', (node) => `tear what ${node} writes when it crashes`),
  'partial-write': damagedWrite(
    'partial-write',
    (node) => `keep a part of what ${node} has not flushed when it crashes`,
  ),
  'corrupt-record': {
    fields: onNode,
    describe: ({ node }) => `corrupt a record on the disk of ${node}`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'corrupt-record', node }],
    inject: damaging(({ disks, lost }, { node }, touch) => {
      if (disks.get(node)!.corrupt(() => touch.touched++)) lost.add(node)
    }),
    stopsNode: 'for good',
    losesNode: true,
  },
  'lost-record': {
    fields: onNode,
    describe: ({ node }) => `lose a record on the disk of ${node}`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'lost-record', node }],
    inject: damaging(({ disks, lost }, { node }, touch) => {
      if (!disks.get(node)!.lose()) return
      touch.touched++
      lost.add(node)
    }),
    losesNode: true,
  },
  'disk-full': {
    fields: onNode,
    describe: ({ node }) => `fill the disk of ${node}`,
    draw: (_random, { span, node }) => [{ ...span, fault: 'disk-full', node }],
    inject(site, { node }, touch) {
      const end = impose(site.disks.get(node)!, { kind: 'full' }, touch)
      return () => {
        end()
        restartIfFree(site, site.world.nodeNamed(node))
      }
    },
    stopsNode: 'until its end',
  },
  'disk-slow': {
    fields: { ...onNode, by: time },
    describe: ({ node, by }) => `slow the disk of ${node} by ${inMs(by)} a flush`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'disk-slow', node, by: rounded(logUniform(random, 0.5, 120)) },
    ],
    inject(site, { node, by }, touch) {
      const end = impose(site.disks.get(node)!, { kind: 'slow', by }, touch)
      const slow = site.world.nodeNamed(node)
      // For hosted programs, the fault also slows all asynchronous `fs` functions.
      const endForPrograms = slow.impose('disk-slow', by, () => touch.touched++)
      return () => {
        end()
        endForPrograms()
        hasten(site, slow)
      }
    },
    strike: { role: 'degrades node' },
    amounts: ['by'],
  },
  'lying-flush': {
    fields: onNode,
    describe: ({ node }) => `let flushes of ${node} lie`,
    draw: (_random, { span, node }) => [{ ...span, fault: 'lying-flush', node }],
    inject: damaging(({ disks }, { node }, touch) =>
      impose(disks.get(node)!, { kind: 'lying-flush' }, touch),
    ),
  },
  'new-disk': {
    fields: onNode,
    describe: ({ node }) => `crash ${node}, and restart it with an empty disk`,
    draw: (_random, { span, node }) => [{ ...span, fault: 'new-disk', node }],
    inject(site, fault, touch) {
      const node = site.world.nodeNamed(fault.node)
      site.world.lifecycle.crash(node, 'the fault "new-disk"')
      if (site.disks.get(fault.node)!.erase()) touch.touched++
      return holdDown(site, node)
    },
    stopsNode: 'until its end',
    isNew: true,
  },
}

/** Applies a fault to a disk, and counts the affected writes. Returns a function that removes the fault. */
function impose(disk: SimulatedDisk, trouble: DiskTrouble, touch: Touch): () => void {
  const condition = Object.assign(touch, { trouble })
  disk.conditions.push(condition)
  return () => void disk.conditions.splice(disk.conditions.indexOf(condition), 1)
}
