import { shareAcrossCopies } from './copies.js'

/** `isPrinting` is set while seedbed prints a warning of its own, which a run must not drop as console output. */
export const warningState = shareAcrossCopies('warning-state', { isPrinting: false })

/** Returns whether the current console call comes from `warnOnce`. */
export const isPrintingWarning = (): boolean => warningState.isPrinting

/** Appends a warning's stable id, such as `[single-thread]`, which users can look up in docs/reference/warnings.md. */
export const appendWarningCode = (code: string, message: string): string => `${message} [${code}]`
