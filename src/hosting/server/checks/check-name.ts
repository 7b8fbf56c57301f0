/**
 * Joins words to the name of a check, in kebab case.
 *
 * @example
 * ```ts
 * import { checkName } from 'seedbed/server'
 * checkName('unique', 'shop.Users', 'email') // => 'unique-shop-users-email'
 * ```
 * @public
 */
export const checkName = (...words: readonly string[]): string =>
  words
    .join('-')
    .replace(/[^a-z0-9]+/gi, '-')
    .toLowerCase()
