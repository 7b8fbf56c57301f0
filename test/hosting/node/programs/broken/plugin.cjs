// Loads the package that LOGGER names.
require(process.env.LOGGER ?? 'logger-not-installed')
require('express')()
  .get('/', (_, response) => response.send('ok'))
  .listen(3000)
