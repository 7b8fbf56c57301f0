import { findCallingPackage } from '../../../engine/kernel/guard/index.js'

/** The end of the name of a package that has the binary for one platform, such as `@img/sharp-linux-x64`. */
const PLATFORM = /[-/](linux|linuxmusl|darwin|win32|freebsd|android)-.*/

/** Returns the package that contains a file, without the name of a platform. */
export function packageOf(file: string): string | undefined {
  const found = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll('\\', '/'))
  return found?.[1].replace(PLATFORM, '').replace(/^@img\//, '')
}

const byStub = (name: string): string =>
  `Load a JavaScript module in its place with the option replace: { '${name}': './stub.js' }`

/** Remedies that are better than a stub, by package. */
const remedies: readonly (readonly [name: RegExp, remedy: string])[] = [
  [
    /^[.@]?prisma/,
    `Use Prisma without its engine: engineType = "client" and a driver adapter such as @prisma/adapter-pg`,
  ],
  [/^(node-rdkafka|@confluentinc\/kafka-javascript)$/, 'Use kafkajs or @platformatic/kafka'],
  [/^(libpq|pg-native)$/, 'Use pg without pg.native'],
  [/^grpc$/, 'Use @grpc/grpc-js'],
  [/^(@libsql|libsql)$/, 'Use better-sqlite3'],
]

/** Returns why a file with native code is refused, and a remedy. */
export function whyNotNative(file: string): string {
  const name = /query.engine/.test(file) ? '@prisma/client' : packageOf(file)
  if (name === undefined)
    return 'native code cannot be simulated. Load another module with the option replace'
  const remedy = remedies.find(([pattern]) => pattern.test(name))?.[1] ?? byStub(name)
  return `the native code of the package ${name} cannot be simulated. ${remedy}`
}

/** Returns why the running code cannot start a process, and a remedy. */
export function whyNoProcess(): string {
  const name = findCallingPackage()
  const reason = 'a simulation has no other processes'
  return name === undefined
    ? `${reason}. Add a Node program to the scenario instead, or load another module with the option replace`
    : `${reason}, which the package ${name} needs. ${byStub(name)}`
}
