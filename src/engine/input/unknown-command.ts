/** The beginning of the reason with which a ready state machine rejects an unknown command. The known names follow. */
export const UNKNOWN_COMMAND = 'expected a command whose field f is one of '
