/** The options shared by all commands that run a campaign. */
import { type Command, Option } from 'commander'
import {
  CAMPAIGN_OPTIONS,
  type OptionDeclaration,
  type CampaignSettings,
  SETTINGS,
  pickSettings,
} from '../campaign/declared-options.js'
import { budget, exclude } from './options.js'

const longOf = ({ flag }: OptionDeclaration): string => flag.split(' ')[0]

/** Returns the flag of a declared option. @param help - replaces its usual description */
export function campaignOption(name: keyof typeof CAMPAIGN_OPTIONS, help?: string): Option {
  const declared: OptionDeclaration = CAMPAIGN_OPTIONS[name]
  const option = new Option(declared.flag, help ?? declared.help)
  const long = longOf(declared)
  if (declared.flag.endsWith('<time>')) return option.argParser(budget(long))
  return declared.flag.endsWith('<n>') ? option.argParser((text) => declared.rule(text, long)) : option
}

/** Adds `--no-shrink` and the flags of all settings. */
export function withSettings(command: Command): Command {
  for (const name of ['shrink', ...Object.keys(SETTINGS)] as (keyof typeof CAMPAIGN_OPTIONS)[])
    command.addOption(campaignOption(name))
  return command
}

/** Returns whether a flag, such as `--shrink-for`, is one of the campaign settings. */
export const isSetting = (long: string): boolean =>
  Object.values(SETTINGS).some((one) => longOf(one) === long)

/** Returns the given settings by the names of their flags, for `exclude`. */
export const settingsByFlag = (options: CampaignSettings): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(pickSettings(options)).map(([name, value]) => [
      longOf(SETTINGS[name as keyof CampaignSettings]).slice(2),
      value,
    ]),
  )

/** @throws InputError if shrinking is both turned off and limited */
export const refuseIdleLimit = ({
  shrink,
  shrinkFor,
}: CampaignSettings & { readonly shrink: boolean }): void =>
  exclude(!shrink, '--no-shrink', { 'shrink-for': shrinkFor })

export const junitOption = (): Option =>
  new Option('--junit <file>', 'write the verdict and its reasons as JUnit XML')

export const statsOption = (): Option =>
  new Option('--stats', 'print the tables of faults, states, strategies and responses')
