import type { Fault } from 'seedbed/faults'

/** The links that a fault strikes, each as `from>to`. */
export function linksAmong(all: readonly string[], fault: Fault): string[] {
  const links = (from: readonly string[] = all, to: readonly string[] = all): string[] =>
    from.flatMap((a) => to.filter((b) => a !== b).map((b) => `${a}>${b}`))
  if ('node' in fault) return []
  if (fault.fault === 'rule')
    return links(fault.rule.from ? [fault.rule.from] : all, fault.rule.to ? [fault.rule.to] : all)
  if (fault.fault !== 'partition') return links(fault.from, fault.to)
  const { groups } = fault
  const together = (a: string, b: string): boolean =>
    groups.some((group) => group.includes(a) && group.includes(b))
  return links(groups.flat(), groups.flat()).filter((link) => {
    const [a, b] = link.split('>')
    return !together(a, b)
  })
}
