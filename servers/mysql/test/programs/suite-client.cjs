const { createConnection } = require('mysql2/promise')

module.exports = async () => {
  const connection = await createConnection(process.env.DATABASE_URL)
  connection.on('error', () => {})
  return {
    put: (key) => connection.execute('INSERT INTO stored_keys (name) VALUES (?)', [key]),
    keys: async () => (await connection.query('SELECT name FROM stored_keys'))[0].map(({ name }) => name),
  }
}
