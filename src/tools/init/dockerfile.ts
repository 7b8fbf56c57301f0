import { parse, quote } from 'shell-quote'
import { interpolated, type Variables } from './env-files.js'
import { isFile, stringsIn, readText } from './files.js'
import { isAmong, type Listing, listOf } from './rules.js'

/** The settings of one stage of a Dockerfile. */
export interface Image {
  /** The image on which it is based. */
  readonly from: string
  readonly entrypoint?: string
  readonly command?: string
  readonly environment: Variables
  readonly healthCheck?: string
}

export const OF_CONTAINER: readonly Listing[] = [
  {
    name: 'variable-of-container',
    reason: 'These variables describe the container, not the service.',
    list: 'PATH HOME NODE_OPTIONS NODE_PATH NODE_VERSION NPM_* YARN_* PNPM_* COREPACK_* DEBIAN_FRONTEND CI',
  },
]

/** Reads a Dockerfile up to the end of the stage `target`. Without the file, the image is empty. */
export function imageIn(file: string, target?: string): Image {
  let image: Image = { from: '', environment: new Map() }
  if (!isFile(file)) return image
  const stages = new Map<string, Image>()
  const known = new Map<string, string>()
  let stage = ''
  const text = readText(file)
    .replace(/^[ \t]*#.*\n/gm, '')
    .replace(/\\[ \t]*\n/g, ' ')
  for (const [, word, rest] of text.matchAll(/^[ \t]*(\w+)[ \t]+(.*)/gm)) {
    const instruction = word.toUpperCase()
    if (instruction === 'FROM') {
      if (stage === target) break
      const [from, , name = ''] = rest.replace(/^--\S+\s+/, '').split(/\s+/)
      image = stages.get(from) ?? { from, environment: new Map() }
      stage = name
    } else if (instruction === 'CMD') image = { ...image, command: commandIn(rest) }
    else if (instruction === 'ENTRYPOINT') image = { ...image, entrypoint: commandIn(rest) }
    else if (instruction === 'HEALTHCHECK') image = { ...image, healthCheck: rest }
    else if (instruction === 'ENV' || instruction === 'ARG') {
      const pairs = pairsIn(rest, known)
      for (const [name, value] of pairs) known.set(name, value)
      const own =
        instruction === 'ARG'
          ? []
          : pairs.filter(
              ([name, value]) => value !== '' && !isAmong(name.toUpperCase(), listOf(OF_CONTAINER)),
            )
      image = { ...image, environment: new Map([...image.environment, ...own]) }
    }
    stages.set(stage, image)
  }
  return image
}

/** Returns a command in the form of a list, or of a shell, as text for a shell. */
function commandIn(text: string): string {
  try {
    return quote(stringsIn(JSON.parse(text)))
  } catch {
    return text
  }
}

function pairsIn(text: string, known: Variables): (readonly [string, string])[] {
  const filled = interpolated(text, (name) => known.get(name)) ?? ''
  const words = stringsIn(parse(filled.replaceAll('$', '')))
  if (!words[0]?.includes('=')) return words.length > 1 ? [[words[0], words.slice(1).join(' ')]] : []
  return words.map((word) => [word.split('=', 1)[0], word.slice(word.indexOf('=') + 1)])
}
