import { appendWarningCode } from '../../engine/input/index.js'

/** Marks the advice about a stored or known failure whose test is uncertain. It is no gap, because a test that is not running may own it. */
export const asUnclearOwnerWarning = (text: string): string => appendWarningCode('stored-owner-unclear', text)
