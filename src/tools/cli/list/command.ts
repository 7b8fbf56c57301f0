import { Command } from 'commander'
import { Exit } from '../exit-code.js'

const HELP_FOOTER = `
Examples:
  seedbed list
  seedbed list raft-kv
  seedbed list raft            its mutants and its model
  seedbed list --json`

export function createListCommand(done: (exit: Exit) => void): Command {
  return new Command('list')
    .description('list or describe the ready-made scenarios')
    .argument('[names...]', 'scenarios, models, and protocols with mutants')
    .option('--json', 'print one line with a JSON object for each scenario, model and family of mutants')
    .addHelpText('after', HELP_FOOTER)
    .action(async (names: string[], { json = false }: { json?: boolean }) => {
      if (names.length === 0 && !json) await (await import('./overview.js')).printOverview()
      else (await import('./inventory.js')).printInventory(names, json)
      done(Exit.passed)
    })
}
