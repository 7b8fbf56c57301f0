// @ts-nocheck
export const prefixOf = (id) => id
