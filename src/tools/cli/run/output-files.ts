import { InputError } from '../../../engine/input/index.js'
import { assertWritableFile } from '../../files/write-whole.js'

/** The output paths of `--metrics` and `--traces`. */
export interface TelemetryFiles {
  readonly metrics?: string | undefined
  readonly traces?: string | undefined
}

/**
 * Checks before the work begins that the requested files can be written.
 *
 * @returns undefined if no file is requested
 * @throws InputError when a file cannot be written
 */
export function validateTelemetryFiles({ metrics, traces }: TelemetryFiles): TelemetryFiles | undefined {
  if (metrics !== undefined) assertWritableFile(metrics, '--metrics')
  if (traces !== undefined) assertWritableFile(traces, '--traces')
  if (metrics !== undefined && metrics === traces)
    throw new InputError('--traces', `${traces} is the file for the metrics; give another one`)
  return metrics === undefined && traces === undefined ? undefined : { metrics, traces }
}

/**
 * Checks before the work begins that the files for other tools can be written.
 *
 * @throws InputError when a file cannot be written, or is requested twice
 */
export function validateExportFiles({
  export: paths = [],
  metrics,
  traces,
}: TelemetryFiles & { readonly export?: readonly string[] }): readonly string[] {
  const taken = new Set([metrics, traces])
  for (const path of paths) {
    assertWritableFile(path, '--export')
    if (taken.has(path)) throw new InputError('--export', `${path} is requested twice; give another file`)
    taken.add(path)
  }
  return paths
}
