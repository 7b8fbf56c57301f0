import type { Service } from './compose.js'
import { isExample, withoutSecret, PLACEHOLDER } from './env-files.js'
import { isFile, readText } from './files.js'
import type { PrivateValues } from './private-values.js'
import type { Setting } from './variable-owners.js'
import { rewritten } from './variables.js'

/**
 * Returns the `secrets` and `configs` of a service, by their paths, and those whose content is invented. A secret is copied only from an example file.
 * The URL of a server leads to its node.
 */
export function containerFiles(
  service: Service | undefined,
  setting: Omit<Setting, 'given'>,
  privates: PrivateValues,
): Record<'files' | 'invented', Record<string, string>> {
  const { secrets = [], configs = [] } = service ?? {}
  const ofSecrets = secrets.map(({ source, target }) => {
    const text = isFile(source) ? readText(source) : ''
    if (isExample(source) && text !== '') return [target, text, false] as const
    const masked = withoutSecret('SECRET', text.trim()) || PLACEHOLDER
    return [
      target,
      rewritten({ ...setting, given: new Map([['SECRET', masked]]) }).get('SECRET')!,
      true,
    ] as const
  })
  const ofConfigs = configs.map(({ source, target, text, published }) => {
    const own = published && privates.masked(published)
    return [
      target,
      own ?? (isFile(source) ? readText(source) : ''),
      own === undefined ? !isFile(source) : own !== text,
    ] as const
  })
  const all = [...ofSecrets, ...ofConfigs]
  return {
    files: Object.fromEntries(all.map(([target, text]) => [target, text])),
    invented: Object.fromEntries(
      all.flatMap(([target, text, isInvented]) => (isInvented ? [[target, text]] : [])),
    ),
  }
}
