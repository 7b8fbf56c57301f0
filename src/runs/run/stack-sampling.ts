/** The first seed from which only a sample of a campaign's runs has stack traces. */
export const FIRST_STACKLESS_SEED = 100

/**
 * Returns whether a campaign first runs a seed without stack traces. If that run does not pass, it is repeated with them. The other seeds are
 * the sample in which the errors of `serve` are counted. The interval of seven is prime, so that the sample includes all strategies.
 */
export const isStacklessSeed = (seed: number): boolean => seed >= FIRST_STACKLESS_SEED && seed % 7 !== 0
