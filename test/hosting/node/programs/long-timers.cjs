setInterval(() => console.log('report'), 3_600_000)
setInterval(() => console.log('never'), 2 ** 31 - 1)
setInterval(() => {}, 2 ** 30)
setInterval(function () {}, 3_600_000)
