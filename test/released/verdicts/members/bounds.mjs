// @ts-nocheck
export const prefixOf = () => 'shop'
