/** Describes the journals and messages of the real nodes of release 1.0. Their journals have version 1: no mark, and no numbers of flushes. */

export const UNMARKED_JOURNAL_VERSION = 1

/** Returns the text of a line in the current format. In such a journal, an empty line ended the records of a compaction. */
export const upgradeJournalLine = (text: string): string => text || '0'

/** The release whose messages no later release reads, with the remedy. */
export const INCOMPATIBLE_RELEASE =
  'seedbed 1.0. Stop all servers and clients, and upgrade them together. Their folders are converted'
