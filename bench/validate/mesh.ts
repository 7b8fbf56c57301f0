import { at, type Check, type MessageView, run, scenario, services } from 'seedbed'
import { type Certificate, certificateAuthority, securedService } from 'seedbed/protocols/mesh'
import { certificateTimes } from '../../protocols/mesh/certificates.js'
import { type Section, shareOf, table } from './section.js'

/** Measures when certificates expire after the end of their authority. */
export async function meshSection(): Promise<Section> {
  const left = await hoursLeft()
  const rows = [15, 18, 21].map((hours) => {
    const { value, low, high } = shareOf(left.filter((one) => one <= hours).length, left.length)
    return {
      what: `expired after ${hours} h`,
      published: (100 * (hours - 12)) / 12,
      measured: { value: 100 * value, low: 100 * low, high: 100 * high },
      sample: `${left.length.toLocaleString('en')} services`,
      within: 0.05,
    }
  })
  const [first, last] = [Math.min(...left), Math.max(...left)].map((hours) => hours.toFixed(1))
  return {
    title: 'Mesh',
    body: [
      text,
      table(rows, ' %', 1, 'expected'),
      `The first certificate expires after ${first} h, and the last after ${last} h.`,
    ].join('\n\n'),
  }
}

const HOUR = 3_600_000

const SERVICES = 100

const RUNS = 40

/** Returns how long the certificate of each service is still valid when the authority stops, h. */
async function hoursLeft(): Promise<number[]> {
  const left: number[] = []
  const names = Array.from({ length: SERVICES }, (_, n) => `s${n}`)
  const stop = 3 * certificateTimes.life
  for (let seed = 0; seed < RUNS; seed++) {
    const until = new Map<string, number>()
    const looks: Check = {
      name: 'looks-on',
      monitor: () => ({
        received({ from, body }: MessageView<Certificate>) {
          if (from === 'authority') until.set(body.name, body.until)
          return undefined
        },
      }),
    }
    const trial = scenario({
      name: 'certificates',
      servers: services({
        authority: certificateAuthority(),
        ...Object.fromEntries(names.map((name) => [name, securedService()])),
      }),
      duration: stop,
      checks: [looks],
      defaultChecks: false,
    })
    // Services start at times that are evenly spread over a day.
    const start = (n: number): number => 1 + (((seed * SERVICES + n) * 7_919_017) % certificateTimes.life)
    const faults = names.map((name, n) => at(0).crash(name).until(start(n)))
    await run(trial, { seed, plan: { faults, operations: [] } })
    for (const end of until.values()) left.push((end - stop) / HOUR)
  }
  return left
}

const text = `A certificate lives for 24 h and is renewed after 12 h. The authority stops. Certificates have any age up to 12 h, so none expires in the first 12 h, and the same number in each hour after that. Bound: 5 %.`
