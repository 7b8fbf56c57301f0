// @ts-nocheck
/** Vite makes the browser build, which has only one instance. */
export const isBrowserBuild = Boolean(import.meta.env)
