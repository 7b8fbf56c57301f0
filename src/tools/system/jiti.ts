import { createRequire } from 'node:module'
import type * as Compiler from 'jiti'

/**
 * The compiler of TypeScript modules. It is loaded with `require`, because `import` would first search its large file for exported names, which takes a sixth
 * of the time in which a thread of the command starts.
 */
export const { createJiti } = createRequire(import.meta.url)('jiti') as typeof Compiler
