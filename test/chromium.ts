import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'

/** Returns the path of the first of these programs that is on the PATH; undefined if there is none. */
export function findProgram(...names: string[]): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter)
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find((path) => existsSync(path))
}

/** The path of the Chromium or Chrome that users have; undefined if there is none. */
export const fullBrowser = findProgram('chromium', 'chromium-browser', 'google-chrome')

/** The path of the browser for most tests. The headless shell has no windows to draw, so it needs less CPU time. */
export const installed = findProgram('chromium-headless-shell') ?? fullBrowser

export function startBrowser(executablePath = installed!): Promise<Browser> {
  const args = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking']
  return chromium.launch({ executablePath, args: [...args, '--disable-component-update', '--disable-sync'] })
}
