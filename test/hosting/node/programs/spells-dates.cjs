// Prints the time of many spellings of dates. SEED selects them, and COUNT is their number.
let state = Number(process.env.SEED) + 1
const below = (count) => (state = (state * 48_271) % 2_147_483_647) % count
const oneOf = (...all) => all[below(all.length)]
const word = (list) => oneOf(...list.split('|'))

const year = () =>
  word('2024|2024|2030|2006|1969|1916|1893|1883|0001|0099|99|24|+002024|-000001|-000000|12024')
const month = () => word('01|03|03|04|10|11|12|3|13|00')
const name = () => word('Jan|mar|MARCH|Apr.|Sept|October|Nov|Marché|Mai')
const day = () => word('01|02|07|10|27|29|31|1|3|32')
const time = () =>
  `${word('00|01|02|02|10|12|23|24|2')}:${word('00|00|05|30|59|7|')}${word('||:00|:59|:00.5|:30.123456|:|:60')}`
const offset = () => word('+|-') + word('2|02|00|11|200|0200|0530|0000|02:00|5:45|00:00|2:|02:00:00|12345|')
const zone = () =>
  oneOf('', word('Z|z|UT|UTC|gmt|EST|edt|CST|MDT|PST|CET|A'), word('GMT|UTC|Z|EST|GMT ') + offset(), offset())
const noise = () =>
  word('Mon|Tuesday,|at|T|(CET)|(GMT+2)|(a (1) b)|(open|((|)|,|.|-|+|/|am|PM|p.m.|\0|\t|\u00a0|7|UTC')
const date = () =>
  oneOf(
    [year(), month(), day()].slice(0, oneOf(1, 2, 3, 3, 3)).join('-'),
    [year(), month(), day()].join(word('-|/|.| ')),
    [month(), day(), year()].join(word('-|/|.')),
    [day(), name(), year()].join(word(' |-|')),
    `${name()} ${day()}${word(',|')} ${year()}`,
  )

function spelling() {
  const parts = oneOf(
    [date(), word('T|T|t| '), time(), zone()],
    [date(), ' ', time(), word('|| am| PM'), word(' |'), zone()],
    [time(), word(' |'), zone(), ' ', date()],
    [word('Mar 31|27 Oct'), ' ', time(), ' ', zone(), ' ', year()],
    [date(), word(' |'), zone()],
  )
  while (below(3) === 0) parts.splice(below(parts.length + 1), 0, word(' |') + noise() + word(' |'))
  return parts.join('')
}

const readers = [
  Date.parse,
  (text) => new Date(text).getTime(),
  (text) => new Date([text]).getTime(),
  (text) => new Date({ [Symbol.toPrimitive]: () => text }).getTime(),
]
const texts = Array.from({ length: Number(process.env.COUNT) }, spelling)
for (const [i, text] of texts.entries())
  console.log(`${JSON.stringify(text)} ${readers[i % readers.length](text)}`)
