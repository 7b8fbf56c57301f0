// Prints the keys after a restart. Into an empty database, it writes batch n after n * 100 ms. Only the second batch has `sync`.
const { ClassicLevel } = require('classic-level')
const db = new ClassicLevel('/data/db')
const write = (n) =>
  db
    .batch(
      ['a', 'b'].map((letter) => ({ type: 'put', key: n + letter, value: 'v' })),
      { sync: n === 2 },
    )
    .catch(({ code, message }) => console.log(code, message))
void db
  .keys()
  .all()
  .then((keys) => {
    if (keys.length > 0) console.log(keys.join(''))
    else for (const n of [1, 2, 3, 4]) setTimeout(write, n * 100, n)
  })
setInterval(() => {}, 1000)
