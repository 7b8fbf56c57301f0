import { spawn } from 'node:child_process'

/** Returns the command that opens a page in the default browser. */
function getOpenCommand(platform: NodeJS.Platform): readonly [command: string, ...args: string[]] {
  if (platform === 'darwin') return ['open']
  return platform === 'win32' ? ['cmd', '/c', 'start', '""'] : ['xdg-open']
}

/** Opens a page in the browser. Does nothing if there is none. */
export function openPage(path: string): void {
  const [command, ...args] = getOpenCommand(process.platform)
  const browser = spawn(command, [...args, path], { stdio: 'ignore', detached: true })
  browser.on('error', () => undefined)
  browser.unref()
}
