/** Adds a mail server where a program has tried to reach one. Its host may be fixed in the code, or in a table of a library. */
import { declared, readyMade } from './companion.js'
import type { Project } from './project.js'
import { hostName } from './servers.js'

/** The ports of SMTP: those of RFC 8314, and the alternatives of providers and of servers for development. */
const PORTS = [25, 465, 587, 1025, 2525]

/**
 * Returns the project with a mail server for each missing host that it calls at a port of SMTP; undefined if there is none. A failed lookup does not
 * show the port, so the programs start once more with a node for each host.
 *
 * @param unknownHosts - those that have got no HTTP requests
 * @param portsOf - returns the ports that a project calls, as `name:port`
 */
export async function withMailHosts(
  project: Project,
  unknownHosts: readonly string[],
  portsOf: (trial: Project) => Promise<ReadonlySet<string | undefined>>,
): Promise<Project | undefined> {
  const hosts = unknownHosts.filter((host) => hostName(host) === host)
  if (hosts.length === 0) return undefined
  const mail = await readyMade('mail')
  const serverAt = (host: string, port = 25) =>
    declared(mail, host, () => ([25, 587].includes(port) ? {} : { port }), String)
  const trial = { ...project, companions: [...project.companions, ...hosts.map((host) => serverAt(host))] }
  const calledPorts = await portsOf(trial)
  const added = hosts.flatMap((host) => {
    const port = PORTS.find((one) => calledPorts.has(`${host}:${one}`))
    return port === undefined ? [] : serverAt(host, port)
  })
  return added.length === 0 ? undefined : { ...project, companions: [...project.companions, ...added] }
}
