import fs from 'node:fs'
import process from 'node:process'
import { threadId } from 'node:worker_threads'

// The originals, because the loader also writes its cache while a program runs.
const { renameSync, rmSync, writeFileSync } = fs
const { pid } = process

/** Writes a file under a temporary name, and renames it. Other processes read either the old file or the new one. */
export function replaceFile(path: string, data: string | Uint8Array): void {
  const temporary = path.replace(/[^/\\]*$/, (name) => `.${name}.${pid}-${threadId}.tmp`)
  try {
    writeFileSync(temporary, data)
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw error
  }
}
