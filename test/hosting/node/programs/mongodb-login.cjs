// Logs in with each URL of its arguments, and exports the results.
const { MongoClient } = require('mongodb')

const attempt = (url) =>
  MongoClient.connect(url).then(
    () => 'accepted',
    (error) => error.message,
  )
void Promise.all(process.argv.slice(2).map(attempt)).then((results) => (exports.seen = results))
