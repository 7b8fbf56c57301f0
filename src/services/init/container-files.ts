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
  const [files, invented]: Record<string, string>[] = [{}, {}]
  for (const { source, target } of secrets) {
    const text = (files[target] = isFile(source) ? readText(source) : '')
    if (isExample(source) && text !== '') continue
    const given = new Map([['SECRET', withoutSecret('SECRET', text.trim()) || PLACEHOLDER]])
    files[target] = invented[target] = rewritten({ ...setting, given }).get('SECRET')!
  }
  for (const { source, target, text, published } of configs) {
    const own = published && privates.masked(published)
    files[target] = own ?? (isFile(source) ? readText(source) : '')
    if (own === undefined ? !isFile(source) : own !== text) invented[target] = files[target]
  }
  return { files, invented }
}
