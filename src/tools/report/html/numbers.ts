// Number formatting. It is separate from `page.ts`, so that the studio's engine does not bundle the styles.
import { formatThousands } from '../../../engine/input/format-count.js'

export { formatMs } from '../../../engine/input/short-text.js'

/** Rounds a number, and formats it with thousands separators. */
export function formatInteger(value: number): string {
  return formatThousands(Math.round(value))
}
