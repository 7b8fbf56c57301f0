// @ts-nocheck
// The child process of run.mjs. It answers each job with a verdict.
import { resolve } from 'node:path'
import { scenario, story } from 'seedbed'
import { assertPasses } from 'seedbed/test'
import { isAtLeast, UnsupportedError } from './release.mjs'

async function judge({ topic, program, variant }) {
  try {
    const programs = await import(`./topics/${topic}.mjs`)
    const { seeds = 40, script, accepted, ...parts } = programs[program]({ buggy: variant === 'buggy' })
    const name = `${topic}-${program}-${variant}`.toLowerCase()
    const subject = scenario({ name, ...parts })
    if (accepted) {
      const { judgeCampaign } = await import('seedbed/campaign')
      return { verdict: (await judgeCampaign(subject, { seeds, shrink: 0, workers: 1, accepted })).verdict }
    }
    // 1.1.0 always stores failures. The working directory is temporary.
    const storage = isAtLeast('1.2.0') ? { store: false } : { report: false }
    const options = { seeds, shrink: 0, file: resolve(`${name}.mjs`), ...storage }
    await assertPasses(script ? story(subject, script) : subject, options)
    return { verdict: 'pass' }
  } catch (error) {
    const verdict = error instanceof UnsupportedError ? 'unsupported' : (error.verdict ?? 'error')
    return { verdict, message: error.message }
  }
}

process.on('message', (job) => void judge(job).then((result) => process.send(result)))
