// Ends as soon as its store does not answer.
setInterval(() => fetch('http://store:3000/', { signal: AbortSignal.timeout(1000) }), 500)
