/**
 * Keeps the meaning of old entries on the disks of real servers. These entries lack the options on which their results
 * depend. A simulated disk has no such past, so nothing is written to it.
 */
import type { Disk } from 'seedbed'

/** The file with each set of options that the server has had, from its first start with a later version on. */
const OPTIONS = '$options'

const isReal = (disk: Disk): boolean => 'isOfVersion1' in Object(disk)

/** Returns the options that `recordOptions` has stored, the oldest first. @internal */
export const recordedOptions = <O>(disk: Disk): readonly O[] => (isReal(disk) ? disk.read<O>(OPTIONS) : [])

/**
 * Stores the options of this start. At the first start, it also marks the commands in the log for `applyLogged`. The marks are replicated
 * with their commands.
 *
 * @param field - the field of a record in `file` that has its command, or null
 * @internal
 */
export function recordOptions(disk: Disk, options: object, file: string, field: string): void {
  if (!isReal(disk)) return
  const recorded = recordedOptions(disk)
  if (recorded.length === 0) {
    const marked = disk.read<Record<string, unknown>>(file).map((record) => {
      const command = record?.[field]
      return typeof command === 'object' && command !== null
        ? { ...record, [field]: { ...command, $mayHaveFailed: true } }
        : record
    })
    disk.replace(file, marked)
  }
  const text = JSON.stringify(options)
  if (!recorded.some((one) => JSON.stringify(one) === text)) disk.append(OPTIONS, options)
}
