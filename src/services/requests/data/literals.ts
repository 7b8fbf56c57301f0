/** Finds texts in the code of a service. They are only candidates: an answer shows whether one is right. */

const LITERAL = /(['"`])([^\s'"`\\]{2,64})\1/g
/** The number of characters around a text in which those of the same list or enum stand. */
const REACH = 120
const MAX_PLACES = 20

/** Returns the other texts that stand near a text in quotes, the nearest first. */
export function literalsNear(code: readonly string[], text: string, reach = REACH, line = /^/): string[] {
  const found = code.flatMap((file) => {
    if (!file.includes(text)) return []
    const all = [...file.matchAll(LITERAL)]
    const places = all.filter(([, , one]) => one === text).slice(0, MAX_PLACES)
    return all
      .map(({ 2: literal, index }) => ({
        literal,
        index,
        distance: Math.min(...places.map((one) => Math.abs(one.index - index))),
      }))
      .filter(({ literal, distance }) => literal !== text && distance <= reach)
      .filter(({ index }) => line.test(file.slice(file.lastIndexOf('\n', index) + 1, index)))
  })
  return [...new Set(found.sort((a, b) => a.distance - b.distance).map(({ literal }) => literal))]
}

/** Returns the texts that follow a name on its lines, as in `user.kind === 'staff'`. */
export function literalsOnLinesWith(code: readonly string[], name: string): string[] {
  if (!/^\w+$/.test(name)) return []
  const pattern = new RegExp(String.raw`\b${name}\b(?!['"\x60]).{0,80}`, 'g')
  const rests = code.flatMap((file) => file.match(pattern) ?? [])
  return [...new Set(rests.flatMap((rest) => Array.from(rest.matchAll(LITERAL), ([, , text]) => text)))]
}

/** Matches a regular expression that describes a whole text. */
const ANCHORED = /\/(\^(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[]){2,200}\$)\//g

/** Returns the regular expressions for whole texts, those first that stand nearest to a name. */
export function patternsNear(code: readonly string[], name: string): string[] {
  const found = code.flatMap((file) => {
    const patterns = [...file.matchAll(ANCHORED)]
    const lower = patterns.length > 0 ? file.toLowerCase() : ''
    return patterns.map(({ 1: pattern, index }) => {
      const places = [lower.lastIndexOf(name.toLowerCase(), index), lower.indexOf(name.toLowerCase(), index)]
      const distances = places.map((place) =>
        place === -1 ? Number.MAX_SAFE_INTEGER : Math.abs(place - index),
      )
      return { pattern, distance: Math.min(...distances) }
    })
  })
  return [...new Set(found.sort((a, b) => a.distance - b.distance).map(({ pattern }) => pattern))]
}
