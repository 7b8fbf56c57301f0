import type { Env, Process, ProcessFactory } from 'seedbed'

/** Returns servers that flush at the end of each method, after their messages. Only a crash within a method shows this mistake. */
export const flushingLate =
  (Server: new (env: Env) => Process): ProcessFactory =>
  (env: Env): Process => {
    const { disk } = env
    const flush = disk.flush.bind(disk)
    disk.flush = () => undefined
    const server = new Server(env)
    const flushed = <T>(result: T): T => {
      flush()
      return result
    }
    for (const name of ['start', 'receive', 'timeout', 'serve'] as const) {
      const method = server[name]?.bind(server) as ((...given: unknown[]) => unknown) | undefined
      if (method !== undefined)
        Object.assign(server, { [name]: (...given: unknown[]) => flushed(method(...given)) })
    }
    return server
  }
