/** The version of Node that clients announce to their servers in a simulation. */
const ANNOUNCED = '20.20.2'

/**
 * Client packages that send the version of Node in a handshake or a header. Each pattern matches the code before the version, and the expression that
 * reads it.
 */
const announcements: readonly (readonly [name: string, code: RegExp, version: string])[] = [
  ['mongodb', /(Node\.js \$\{)process\.version\b/g, `v${ANNOUNCED}`],
  ['amqplib', /('Node\.JS %s', )process\.version\b/g, `v${ANNOUNCED}`],
  ['@cloudamqp/amqp-client', /(\$\{process\.release\.name\} \$\{)process\.version\b/g, `v${ANNOUNCED}`],
  ['@aws-sdk', /("md\/nodejs", (?:`\$\{)?)[\w.]*versions\.node\b/g, ANNOUNCED],
]

/**
 * Returns the code of a file, in which a known client announces a fixed version of Node. The real version would change the bytes and the length of its
 * messages, and thereby the digest. `process.version` itself stays real, because programs use it to find out which features they have.
 */
export function withAnnouncedVersion(file: string, source: string): string {
  const inPackages = file.replaceAll('\\', '/').split('/node_modules/').slice(1).at(-1)
  const found = announcements.find(([name]) => inPackages?.startsWith(`${name}/`))
  return found === undefined ? source : source.replace(found[1], `$1'${found[2]}'`)
}
