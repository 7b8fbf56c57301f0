/** The exit codes of the command. */
export const Exit = {
  passed: 0,
  /** A check failed, or the campaign never reached a required state. */
  failed: 1,
  /** Wrong usage or invalid input. */
  badInput: 2,
  /** No check failed, but the verdict of some run is undecided. */
  undecided: 3,
  /** Ended by Ctrl-C before a failure was found: 128 + SIGINT, as in shells. */
  interrupted: 130,
} as const

export type Exit = (typeof Exit)[keyof typeof Exit]

/** The exit code of each verdict. */
export const EXIT_BY_VERDICT = { pass: Exit.passed, fail: Exit.failed, undecided: Exit.undecided } as const
