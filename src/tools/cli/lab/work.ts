import { judge, propertiesOf, type Judgement, type Line } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { withAdvice } from '../../lab/advice.js'
import { isInputError } from '../../files/bad-input.js'
import { formatTime } from '../../report/text/times.js'
import { formatPlain } from '../../report/values.js'
import { ownEntries } from '../../load/module.js'
import { formatLabelledExplanation } from '../output/layout.js'
import { buildExplanation } from '../../campaign/failure-record.js'
import { formatCliError } from '../sentence.js'
import type { GradingTask, GraderMessage, PropertyResult } from './judging.js'
import { loadLab } from './labs.js'
import { createSeedSource } from './seeds.js'
import { Solution } from './solution.js'

const MAX_LINES = 14

type SendMessage = (message: GraderMessage) => void

/** Grades the properties of a task in this thread, and sends each result. */
export async function runGradingTask(task: GradingTask, send: SendMessage): Promise<void> {
  try {
    await gradeEachProperty(task, send)
  } catch (error) {
    send(isInputError(error) ? { error: formatCliError(error) } : { unjudged: formatCliError(error) })
  }
}

async function gradeEachProperty(task: GradingTask, send: SendMessage): Promise<void> {
  const lab = { ...(await loadLab(task.lab)), path: task.lab, entries: await ownEntries() }
  let solution: Solution
  send({ loading: true })
  try {
    solution = new Solution(task.file, lab, task.siblings ?? false)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    return send({ stopped: formatCliError(error) })
  }
  solution.steps.onProgress = () => send({ progress: true })
  const options = { seedOf: createSeedSource(task.secret), output: task.output === true, staff: lab.staff }
  let { report } = task
  let isFirst = true
  for (const property of propertiesOf(lab).filter(({ name }) => task.properties.includes(name))) {
    send({ begun: property.name })
    solution.steps.beginProperty()
    // Reset the step budget during shrinking, so that those runs do not exhaust it.
    const onShrinking = report === undefined ? undefined : (): void => solution.steps.renew()
    const judgement = await judge(property, solution.server, { ...options, shrink: isFirst, onShrinking })
    const isReported = report !== undefined && (await writeReport(report, judgement))
    // Flush stderr first, because the command kills this process after the last result.
    if (options.output) await new Promise((written) => process.stderr.write('', written))
    send({
      judged: {
        ...toPropertyResult(withAdvice(judgement, lab), solution),
        ...(isReported && { report: report! }),
      },
    })
    if (isReported) report = undefined
    isFirst &&= judgement.result === undefined
  }
}

async function writeReport(path: string, { property, scenario, result }: Judgement): Promise<boolean> {
  if (scenario === undefined || result === undefined) return false
  const { writeRunReport } = await import('../run/write-report.js')
  return writeRunReport(path, { scenario: { ...scenario, name: property.name } }, result, {})
}

function toPropertyResult(judgement: Judgement, solution: Solution): PropertyResult {
  const { property, verdict, message, seed, method, helpers = [], thrown, change, heard, result } = judgement
  const { name, points, rule } = property
  const placed = (one: string): string => {
    const place = solution.placeOf(one)
    return place === undefined ? one : `${one} (${place})`
  }
  const happened =
    heard === undefined
      ? result?.trace
        ? formatLabelledExplanation(buildExplanation(result), 'use --report')
        : []
      : formatConversation(heard, judgement.tested)
  return {
    name,
    points: verdict === 'pass' ? points : 0,
    of: points,
    rule,
    verdict,
    ...(verdict === 'undecided' && { isUnjudged: true }),
    ...(message !== undefined && { message }),
    ...(seed !== undefined && { seed }),
    ...(method !== undefined && { method: placed(method) }),
    ...(helpers.length > 0 && { helpers: helpers.map(placed) }),
    ...(thrown !== undefined && { thrown: thrown.split('\n') }),
    ...(judgement.testError !== undefined && { testError: judgement.testError }),
    ...(change !== undefined && { change: change.replace(/\S+$/, placed) }),
    ...(happened.length > 0 && { happened }),
  }
}

/** Formats the last messages between the grader and the server. Repeats without new input, such as heartbeats, are collapsed into a count. */
function formatConversation(lines: readonly Line[], tested = 'n1'): string[] {
  if (lines.length === 0) return [`${tested} hears nothing and says nothing`]
  const shown: { at: number; text: string; times: number }[] = []
  let recent = new Map<string, (typeof shown)[number]>()
  for (const { at, from, to, body } of lines) {
    const text =
      to === undefined
        ? `${from} crashes; only its disk survives`
        : `${from} → ${to}  ${formatPlain(body, 130)}`
    if (!recent.has(text)) {
      if (to === undefined || to === tested) recent = new Map()
      shown.push({ at, text, times: 0 })
      recent.set(text, shown.at(-1)!)
    }
    recent.get(text)!.times++
  }
  const last = shown
    .slice(-MAX_LINES)
    .map(
      ({ at, text, times }) => `${formatTime(at).padStart(8)}  ${text}${times > 1 ? `  ${times} times` : ''}`,
    )
  return shown.length > MAX_LINES
    ? [`${'…'.padStart(8)}  --report shows the earlier messages`, ...last]
    : last
}
