/**
 * The fault kinds that the exported lists and types name. Programs build fault models from these lists, switch over the types, and give
 * other names to their custom faults. So do not add a kind here.
 */
// prettier-ignore
export const LISTED_KINDS = [
  'latency', 'loss', 'duplicate', 'reorder', 'bandwidth', 'clog', 'corrupt', 'rule', 'partition',
  'crash', 'kill', 'pause', 'slow', 'flap',
  'exit', 'stop', 'reset-connections', 'refuse-connections', 'dns-failure', 'new-address', 'bad-certificate', 'remove',
  'close-connections', 'cut-answers', 'silence-connections', 'http-error', 'demote',
  'clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe', 'clock-freeze',
  'torn-write', 'partial-write', 'corrupt-record', 'lost-record', 'disk-full', 'disk-slow', 'lying-flush', 'new-disk',
  'replay', 'equivocate', 'twins', 'operate', 'setting', 'custom',
] as const

export type ListedKind = (typeof LISTED_KINDS)[number]

export const isListedKind = (kind: string): kind is ListedKind =>
  (LISTED_KINDS as readonly string[]).includes(kind)
