/** Returns the suffix after a violation's time, such as `, on n1`. A missed deadline names no node, because the node that ran next did not cause it. */
export function describePlace(node: string | undefined, isOverdue = false): string {
  if (isOverdue) return ', after the time limit of the check'
  return node === undefined ? '' : `, on ${node}`
}
