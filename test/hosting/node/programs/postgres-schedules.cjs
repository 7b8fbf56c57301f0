// Carries out statements of several connections in a given order: one every 100 ms, whether the ones before have been answered or not.
// The argument has lists of [connection, SQL] by name. `answers` has the rows or the code of the error of each statement.
const { setTimeout: pause } = require('node:timers/promises')
const { Client } = require('pg')

exports.answers = {}

const connections = new Map()

async function connect(name) {
  const connection = new Client({ host: 'db', user: 'postgres', database: 'postgres' })
  connections.set(name, connection)
  await connection.connect()
}

async function carryOut(statements) {
  const answers = []
  for (const [name, sql] of statements) {
    if (!connections.has(name)) await connect(name)
    const answer = connections.get(name).query(sql)
    answers.push(
      answer.then(
        ({ rows }) => rows,
        ({ code }) => code,
      ),
    )
    await pause(100)
  }
  return Promise.all(answers)
}

async function main() {
  for (const [name, statements] of Object.entries(JSON.parse(process.argv[2])))
    exports.answers[name] = await carryOut(statements)
}

void main()
