import { scenario, seconds, type Check, type Operation } from 'seedbed'
import { mongodb } from 'seedbed/mongodb'
import { programs, visitors } from 'seedbed/node'

const pageOf = ({ input }: Operation): string => (input as { readonly url: string }).url.split('/').at(-1)!

const articlesOf = ({ output }: Operation): number[] =>
  JSON.parse((output as { readonly body?: string } | undefined)?.body ?? '[]') as number[]

/** Judges the answers of the service: the articles never change, so each is on one page. */
const onOnePage: Check = {
  name: 'on-one-page',
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      const seen = new Map<number, Operation>()
      for (const operation of history)
        for (const id of articlesOf(operation)) {
          const earlier = seen.get(id) ?? operation
          if (pageOf(earlier) !== pageOf(operation))
            return {
              verdict: 'fail',
              message: `article ${id} is on page ${pageOf(earlier)} and on page ${pageOf(operation)}`,
              details: { operations: [earlier, operation] },
            }
          seen.set(id, earlier)
        }
      return { verdict: 'pass' }
    },
  }),
}

/** `--set safe=true` fixes the service. */
export default scenario({
  name: 'articles',
  parameters: { safe: false },
  build: ({ safe }) => ({
    servers: programs(
      { news: './articles.js', db: mongodb() },
      { env: { MONGODB_URI: 'mongodb://db', SAFE: safe ? '1' : '' } },
    ),
    clients: visitors(
      [1, 2, 3].map((page) => ({ url: `http://news:3000/articles/${page}` })),
      { requests: 3 },
    ),
    duration: seconds(1),
    checks: [onOnePage],
  }),
})
