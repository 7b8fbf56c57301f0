/** Matches seedbed's own files, built or in a checkout. It excludes the test folders within `servers`. */
const OWN = /^(?:src|dist|servers(?![/\\][^/\\]+[/\\]test[/\\]))[/\\]/

/** Returns the folder of this package from the path of a file in `src/` or `dist/`. It ends with a separator. */
export function packageFolderOf(own: string): string | undefined {
  return /^.*[/\\](?=(?:src|dist)[/\\])/.exec(own)?.[0]
}

/** Returns whether a path names the code of seedbed or of one of its servers. */
export function isOwnCode(file: string, packageFolder: string): boolean {
  return file.startsWith(packageFolder) && OWN.test(file.slice(packageFolder.length))
}
