/** The names of the strategies in `strategies.ts`. The page of the studio needs them without the simulator. */

/** The end of the name of a strategy that is not a portfolio, if it has the clocks, disks and recovery requests of 1.x. */
export const SUFFIX = '-1.x'

/** Returns the name of the strategy that gives the runs of 1.x. @param portfolio - the version of the default strategy */
export const getStoredName = (name: string, portfolio: number): string =>
  name === 'portfolio' ? `portfolio-${portfolio}` : name.startsWith('portfolio-') ? name : name + SUFFIX

/** Returns the name of the current strategy that has replaced a stored one. Other names stay. */
export const getCurrentName = (name: string): string => name.replace(/-(\d+|1\.x)$/, '')
