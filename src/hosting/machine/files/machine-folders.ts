/**
 * The folders that every simulated machine has. A project may lie below any of them, so none may exist only because it leads to the project.
 * Parents come before their children.
 */
export const MACHINE_FOLDERS: ReadonlySet<string> = new Set([
  ...['/', '/data', '/dev', '/etc', '/home', '/home/node', '/media', '/mnt', '/opt', '/root', '/run', '/srv'],
  ...['/tmp', '/usr', '/usr/local', '/var', '/var/cache', '/var/lib', '/var/log', '/var/run', '/var/tmp'],
])
