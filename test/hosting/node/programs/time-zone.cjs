// Reads and sets dates in local time, also around the hours at which clocks go forward and back. Run by Node itself and in a simulation, it says the same.
const say = (date) =>
  console.log(String(date), date.getHours(), date.getDay(), date.getTimezoneOffset(), date.toLocaleString())
for (const hour of [0, 1]) say(new Date(Date.UTC(2030, 2, 31, hour)))
for (const hour of [0, 1]) say(new Date(Date.UTC(2030, 9, 27, hour, 30)))
// The first of these is skipped, the second comes twice.
for (const [month, day] of [
  [2, 31],
  [9, 27],
])
  say(new Date(2030, month, day, 2, 30))
for (const text of ['2030-07-01', '2030-07-01T12:00', 'July 1, 2030 12:00']) say(new Date(text))
const date = new Date(2030, 2, 30, 2, 30)
date.setDate(31)
say(date)
date.setMonth(9, 27)
say(date)
console.log(Intl.DateTimeFormat().resolvedOptions().timeZone, (1234.5).toLocaleString())
process.env.TZ = 'America/New_York'
say(date)
