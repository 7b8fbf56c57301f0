/** The options that all commands with a campaign have. */
import { Option } from 'commander'

export const junitOption = (): Option =>
  new Option('--junit <file>', 'write the verdict and its reasons as JUnit XML')

export const statsOption = (): Option =>
  new Option('--stats', 'print the tables of faults, states and answers also after a violation')
