import { existsSync } from 'node:fs'

/** The packages that contain a server. */
export interface Packages {
  readonly apt?: string | undefined
  readonly brew?: string | undefined
  readonly conda?: string | undefined
}

/** Returns a clause with the commands that install a server on this platform. That of conda-forge needs no administrator rights. @internal */
export function installCommand(
  { apt, brew, conda }: Packages,
  platform: string = process.platform,
  hasApt = existsSync('/etc/debian_version'),
): string {
  if (platform === 'win32') return 'installed servers do not run on Windows: use WSL or a Linux container'
  const commands = [
    platform === 'darwin' ? brew && `brew install ${brew}` : hasApt && apt && `sudo apt install ${apt}`,
    conda && `conda install -c conda-forge ${conda}`,
  ].flatMap((command) => (command ? `\`${command}\`` : []))
  return `install it with ${commands.join(' or ') || 'the package manager of your system'}`
}
