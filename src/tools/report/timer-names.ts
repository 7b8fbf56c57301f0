// A hosted program's timers are named after their duration, such as `of 50 ms`. Further timers of that duration get a serial number.

/** Removes the serial number from a timer's name: `of 50 ms, 2` becomes `of 50 ms`. */
export const stripTimerSerial = (name: string): string => name.replace(/^(of .* ms), \d+$/, '$1')

/** Returns whether a timer only resumes a hosted program, without any time passing. */
export const isZeroDelayTimer = (name: unknown): boolean => String(name).startsWith('of 0 ms')
