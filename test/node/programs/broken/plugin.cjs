// Loads the package that LOGGER names.
require(process.env.LOGGER ?? 'pino-not-installed')
require('express')()
  .get('/', (_, response) => response.send('ok'))
  .listen(3000)
