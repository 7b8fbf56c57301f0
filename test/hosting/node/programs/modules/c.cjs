exports.named = 'of a CommonJS module'
