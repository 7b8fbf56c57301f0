/** Returns the keys among the arguments of a command. */
type Find = (given: readonly string[]) => readonly string[]

const none: Find = () => []
const first: Find = (given) => given.slice(0, 1)
const second: Find = (given) => given.slice(1, 2)
const firstTwo: Find = (given) => given.slice(0, 2)
const all: Find = (given) => given
const allButLast: Find = (given) => given.slice(0, -1)
const everyOther: Find = (given) => given.filter((_, i) => i % 2 === 0)

/** The keys follow their number, which is at this position. */
const counted =
  (at: number): Find =>
  (given) => {
    const count = Number(given[at])
    return Number.isInteger(count) && count > 0 && at + count < given.length
      ? given.slice(at + 1, at + 1 + count)
      : []
  }

const countedWithTarget: Find = (given) => [...given.slice(0, 1), ...counted(1)(given)]

/** The first half of the words after `STREAMS`. */
const streams: Find = (given) => {
  const after = given.slice(given.findIndex((word) => /^streams$/i.test(word)) + 1)
  return after.length % 2 === 0 ? after.slice(0, after.length / 2) : []
}

/** The commands whose only key is not their first argument. */
const finds: ReadonlyMap<string, Find> = new Map(
  (
    [
      [none, 'keys dbsize randomkey scan flushdb flushall echo time publish unwatch'],
      [second, 'object xinfo xgroup'],
      [firstTwo, 'rename renamenx copy rpoplpush brpoplpush lmove blmove smove zrangestore'],
      [all, 'del unlink exists touch mget sunion sinter sdiff sunionstore sinterstore sdiffstore watch'],
      [allButLast, 'blpop brpop bzpopmin bzpopmax'],
      [everyOther, 'mset msetnx'],
      [counted(0), 'zunion zinter zdiff sintercard zintercard lmpop zmpop'],
      [counted(1), 'eval eval_ro evalsha evalsha_ro blmpop bzmpop'],
      [countedWithTarget, 'zunionstore zinterstore zdiffstore'],
      [streams, 'xread xreadgroup'],
    ] as const
  ).flatMap(([find, names]) => names.split(' ').map((name) => [name, find] as const)),
)

/** Returns the keys of a command on keys, of `WATCH`, or of a command that runs a script. */
export function keysOf([name, ...given]: readonly string[]): readonly string[] {
  return (finds.get(name.toLowerCase()) ?? first)(given)
}
