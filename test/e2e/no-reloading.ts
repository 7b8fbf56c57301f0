/**
 * The variables for a command or test whose subject is not shared state. The test for shared state starts a thread in nearly each campaign,
 * which costs more than the runs of a small scenario.
 */
export const NO_RELOADING = { SEEDBED_RELOAD: '0' }
