const { cases, each } = require('./lib/cases.cjs')
const day = new Date(Date.UTC(2026, 2, 29, 1, 30, 15, 7))

cases({
  dates: () =>
    each({
      texts: () => [
        String(day),
        day.toISOString(),
        day.toJSON(),
        day.toUTCString(),
        day.toDateString(),
        day.toTimeString(),
      ],
      locales: () => [
        day.toLocaleString(),
        day.toLocaleDateString('de-DE'),
        day.toLocaleTimeString('en-GB', { timeZone: 'Asia/Tokyo' }),
      ],
      parts: () => [day.getFullYear(), day.getMonth(), day.getDay(), day.getHours(), day.getTimezoneOffset()],
      parsed: () =>
        [
          '2026-03-29',
          '2026-03-29T01:30',
          '2026-03-29 01:30',
          'Mar 29, 2026',
          '29 Mar 2026 01:30 GMT+0200',
          'nothing',
          '2026-13-01',
        ].map((text) => new Date(text).getTime()),
      made: () => [
        new Date(2026, 0, 31).getTime(),
        new Date(2026, 0).getTime(),
        new Date(99, 0).getFullYear(),
        new Date(2026, 0, 1, 0, 0, 0, 1).getTime(),
      ],
      set: () => [new Date(day).setHours(25), new Date(day).setMonth(13, 5), new Date(day).setDate(0)],
      invalid: () => [String(new Date(NaN)), new Date(NaN).getTime()],
      'invalid as ISO': () => new Date(NaN).toISOString(),
      'as a function': () => typeof Date(),
      classes: () => [
        new Date() instanceof Date,
        new Date().constructor === Date,
        Date.length,
        Date.name,
        new (class Own extends Date {})(5).getTime(),
      ],
      'of a date': () => new Date(day).getTime() === day.getTime(),
      primitive: () => [typeof (day + 1), day - 1, `${day}` === String(day)],
      'a symbol': () => new Date(Symbol('x')),
      'a bigint': () => new Date(5n),
    }),
  languages: () =>
    each({
      numbers: () => [
        (1234.5).toLocaleString(),
        (1234.5).toLocaleString('de-DE'),
        new Intl.NumberFormat('en', { style: 'currency', currency: 'EUR' }).format(5),
      ],
      resolved: () => Intl.DateTimeFormat().resolvedOptions(),
      'with and without new': () => [Intl.NumberFormat().format(1000), new Intl.NumberFormat().format(1000)],
      sorted: () => ['b', 'ä', 'a', 'B'].sort((one, other) => one.localeCompare(other)),
      collator: () => ['10', '9'].sort(new Intl.Collator(undefined, { numeric: true }).compare),
      plural: () => new Intl.PluralRules().select(1),
      relative: () => new Intl.RelativeTimeFormat().format(-1, 'day'),
      list: () => new Intl.ListFormat().format(['a', 'b', 'c']),
      names: () => new Intl.DisplayNames(['en'], { type: 'region' }).of('DE'),
      segments: () => [...new Intl.Segmenter().segment('ab')].length,
      parts: () => new Intl.DateTimeFormat('en', { dateStyle: 'short' }).formatToParts(day).length,
      range: () => new Intl.DateTimeFormat('en').formatRange(day, new Date(+day + 1e9)),
      supported: () => Intl.DateTimeFormat.supportedLocalesOf(['de', 'xx']),
      zones: () => Intl.supportedValuesOf('timeZone').includes('Europe/Berlin'),
      'wrong zone': () => new Intl.DateTimeFormat('en', { timeZone: 'No/Where' }),
      'wrong locale': () => (5).toLocaleString('x'),
      classes: () => [
        new Intl.DateTimeFormat() instanceof Intl.DateTimeFormat,
        Object.prototype.toString.call(new Intl.NumberFormat()),
      ],
    }),
})
