import type { Fault } from '../../../engine/faults/index.js'

type CommandFault = Extract<Fault, { fault: 'operate' }>

/** Maps each fault of a plan to the faults that it depends on. */
type FaultDependencies = ReadonlyMap<Fault, readonly Fault[]>

/**
 * Keeps shrinking from splitting a multi-command admin procedure (task), such as a failover: if one command is removed, so are the
 * others. A half-finished procedure, such as a server that is drained for ever, would fail with correct code too.
 *
 * Commands belong together when they are given at the same time, or when different commands that follow each other concern the same node or
 * name the same thing. An end-of-run check also evaluates the state in which the operator left the system. For such a check, the last
 * command to a node stays as long as an earlier one does, a killed node needs the next command, and commands at 0 ms always stay.
 *
 * @param faults - all faults of the current plan
 * @param kept - the faults that a smaller plan would keep
 * @param seen - when the violation was seen, ms; undefined if only the end of the run shows it
 * @returns `kept` without the commands of incomplete tasks
 */
export function dropIncompleteTasks(
  faults: readonly Fault[],
  kept: readonly Fault[],
  seen: number | undefined,
): readonly Fault[] {
  const commands = faults.filter(isCommand).filter(({ at }) => seen === undefined || at <= seen)
  const needs = seen === undefined ? getEndStateDependencies(faults, commands) : getTaskDependencies(commands)
  const left = new Set(kept)
  if (seen === undefined)
    for (const command of commands) if (command.at === 0) addWithDependencies(command, left, needs)
  for (let size = 0; size !== left.size;) {
    size = left.size
    for (const fault of left) if (needs.get(fault)?.some((other) => !left.has(other))) left.delete(fault)
  }
  return faults.filter((fault) => left.has(fault))
}

/**
 * Counts operator commands that are not scheduled strictly after their predecessor. Shrinking must not increase this count, so that commands keep their
 * order and distinct times.
 */
export function countUnorderedCommands(faults: readonly Fault[]): number {
  const commands = faults.filter(isCommand)
  return commands.filter(({ at }, i) => i > 0 && at <= commands[i - 1].at).length
}

/** Counts faults. A command that is given to several nodes at once counts once: it is kept or removed as a whole, and described on one line. */
export function countFaults(faults: readonly Fault[]): number {
  const commands = faults.filter(isCommand)
  const different = new Set(commands.map(({ at, command, given }) => JSON.stringify([at, command, given])))
  return faults.length - commands.length + different.size
}

export function isCommand(fault: Fault): fault is CommandFault {
  return fault.fault === 'operate'
}

function addWithDependencies(fault: Fault, left: Set<Fault>, needs: FaultDependencies): void {
  if (left.has(fault)) return
  left.add(fault)
  for (const other of needs.get(fault) ?? []) addWithDependencies(other, left, needs)
}

function getTaskDependencies(commands: readonly CommandFault[]): FaultDependencies {
  return new Map(groupIntoTasks(commands).flatMap((task) => task.map((command) => [command, task])))
}

function getEndStateDependencies(
  faults: readonly Fault[],
  commands: readonly CommandFault[],
): FaultDependencies {
  const needs = new Map(getTaskDependencies(commands))
  for (const [command, task] of needs)
    needs.set(command, [...task, commands.findLast(({ node }) => node === (command as CommandFault).node)!])
  for (const fault of faults) {
    const next = fault.fault === 'kill' && commands.find(({ at }) => at >= fault.at)
    if (next) needs.set(fault, [next])
  }
  return needs
}

/**
 * Splits commands into tasks of the operator, such as one failover. If the first command of a task occurs again, it begins the next task, unless it switches
 * off a setting that the first one switched on.
 */
function groupIntoTasks(commands: readonly CommandFault[]): readonly CommandFault[][] {
  const tasks: CommandFault[][] = []
  for (const command of commands) {
    const begun = tasks.findLast((task) => {
      const another = task[0].command !== command.command || isOpposite(task[0].given, command.given)
      return task.some((other) => other.at === command.at || (another && hasSameTarget(other, command)))
    })
    if (begun === undefined) tasks.push([command])
    else begun.push(command)
  }
  return tasks
}

function isOpposite(one: unknown, other: unknown): boolean {
  return typeof one === 'boolean' && typeof other === 'boolean' && one !== other
}

function hasSameTarget(one: CommandFault, other: CommandFault): boolean {
  const isSameNode = one.node === other.node
  if (
    isSameNode &&
    (collectArgumentNames(one.given).length === 0 || collectArgumentNames(other.given).length === 0)
  )
    return true
  const [some, others] = [one, other].map(({ node, given }) => [
    ...(isSameNode ? [] : [node]),
    ...collectArgumentNames(given),
  ])
  return some.some((name) => others.includes(name))
}

/** Returns the names and numbers in the arguments of a command. */
function collectArgumentNames(given: unknown, key = ''): readonly string[] {
  if (typeof given === 'string') return [given]
  if (typeof given === 'number') return [`${key} ${given}`]
  if (typeof given !== 'object' || given === null) return []
  return Object.entries(given).flatMap(([field, value]) =>
    collectArgumentNames(value, Array.isArray(given) ? key : field),
  )
}
