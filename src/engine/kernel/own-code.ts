/** Matches seedbed's own files, built or in a checkout. It excludes the test folders within `servers`. */
const OWN_FILE_PATTERN = /^(?:src|dist|servers(?![/\\][^/\\]+[/\\]test[/\\]))[/\\]/

/** Returns the folder of this package from the path of a file in `src/` or `dist/`. It ends with a separator. */
export function findPackageFolder(own: string): string | undefined {
  return /^.*[/\\](?=(?:src|dist)[/\\])/.exec(own)?.[0]
}

/** Returns whether a file is part of seedbed, including its bundled simulated servers, rather than user code. */
export function isOwnCode(file: string, packageFolder: string): boolean {
  return file.startsWith(packageFolder) && OWN_FILE_PATTERN.test(file.slice(packageFolder.length))
}
