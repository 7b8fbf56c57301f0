export const waited = await Promise.resolve('for this')
