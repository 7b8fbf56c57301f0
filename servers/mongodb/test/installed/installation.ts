import { installations } from '../../installed/installation.js'

/** The server that the tests use. Without one they are skipped. */
export const [installation] = installations.all()

if (installation === undefined)
  console.warn(
    'Skipped tests: no MongoDB server is installed. Install one (micromamba install -c conda-forge mongodb) or set SEEDBED_MONGODB.',
  )
