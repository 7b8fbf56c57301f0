/** Lets a thread change the text of the modules that it loads. Their files stay unchanged. */
type Edit = (file: string, source: string) => string

let edit: Edit | undefined

/** Sets the function that gives the text of all modules that this thread loads from now on. */
export function editSources(given: Edit): void {
  edit = given
}

export const editsSources = (): boolean => edit !== undefined

export const editedSource: Edit = (file, source) => edit?.(file, source) ?? source
