/** Returns the text after the time of a violation. The node whose step happens to follow a missed deadline has not caused it. */
export function describePlace(node: string | undefined, isOverdue = false): string {
  if (isOverdue) return ', after the time limit of the check'
  return node === undefined ? '' : `, on ${node}`
}
