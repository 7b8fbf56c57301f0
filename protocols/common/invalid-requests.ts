/** An invalid request is a mistake in the test if it occurs in a simulation. On real nodes, it only fails. */
import type { Env } from 'seedbed'

export const isSimulated = (env: Env): boolean => !('survives' in env)

/** The beginning of the reason with which a ready state machine rejects an unknown command. The known names follow. */
export const UNKNOWN_COMMAND = 'expected a command whose field f is one of '
