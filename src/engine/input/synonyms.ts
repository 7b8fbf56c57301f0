/** For "did you mean" hints: maps seedbed's option and fault names to other tools' names for them, in lower case. Earlier entries win. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  latency: ['delay', 'delays', 'lag', 'jitter'],
  loss: ['drop', 'drops', 'lose', 'packetloss'],
  crash: ['kill', 'restart', 'reboot'],
  pause: ['freeze', 'suspend', 'hang', 'stall'],
  partition: ['split', 'netsplit', 'splitbrain', 'isolate', 'disconnect'],
  'clock-offset': ['skew', 'clockskew'],
  'clock-drift': ['drift'],
  links: ['network'],
  servers: ['nodes', 'replicas', 'members', 'processes', 'cluster'],
  clients: ['users', 'callers', 'workload'],
  checks: ['invariants', 'invariant', 'properties', 'assertions', 'checkers'],
  properties: ['invariants', 'checks'],
  faults: ['nemesis', 'failures', 'chaos'],
  duration: ['time', 'timelimit', 'length'],
  seeds: ['runs', 'numruns', 'iterations', 'trials'],
  workers: ['threads', 'jobs', 'concurrency', 'parallel'],
  parameters: ['params'],
  summary: ['description'],
  count: ['size', 'replicas', 'instances'],
  process: ['class', 'factory'],
  only: ['include', 'faults', 'kinds', 'types'],
  except: ['exclude', 'skip', 'without'],
  nodes: ['targets', 'servers'],
  most: ['max', 'limit', 'maxfaults'],
  mostDown: ['maxdown'],
  within: ['timeout', 'deadline'],
  rate: ['probability', 'chance'],
  get: ['read'],
  put: ['write', 'set'],
}

/** Returns the allowed word that means the same as an unknown one. It ignores case, hyphens and underscores, so it also finds `--flags`. */
export function findSynonym(word: string, allowed: readonly string[]): string | undefined {
  const normalize = (text: string): string => text.toLowerCase().replace(/[-_]/g, '')
  return Object.keys(SYNONYMS)
    .filter((target) => SYNONYMS[target].includes(normalize(word)))
    .flatMap((target) => allowed.filter((candidate) => normalize(candidate) === normalize(target)))
    .at(0)
}
