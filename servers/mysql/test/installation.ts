import { editions } from '../installation.js'

/** The server that the tests use. Without one they are skipped. */
export const [installation] = editions()

if (installation === undefined)
  console.warn(
    'Skipped tests: neither MariaDB nor MySQL is installed. Install one (apt install mariadb-server-core mariadb-client-core) or set SEEDBED_MYSQL.',
  )
