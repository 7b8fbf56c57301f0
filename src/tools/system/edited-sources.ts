/** Lets a thread change the text of the modules that it loads. Their files stay unchanged. */
import { shareAcrossRealms } from '../../engine/kernel/guard/host.js'

type Edit = (file: string, source: string) => string

/** The command and the library each bundle this file. */
const shared = shareAcrossRealms<{ edit?: Edit }>('edited-sources', (realm) => new realm.Object())

/** Sets the function that gives the text of all modules that this thread loads from now on. */
export function editSources(given: Edit): void {
  shared.edit = given
}

export const editsSources = (): boolean => shared.edit !== undefined

export const editedSource: Edit = (file, source) => shared.edit?.(file, source) ?? source
