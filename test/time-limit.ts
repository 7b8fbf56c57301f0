import { type ChildProcess, execFileSync } from 'node:child_process'

/** Returns the rows of `ps` for a process and its descendants. Each begins with a process id. */
function listProcessTree(pid: number): string[] {
  const table = execFileSync('ps', ['-Aww', '-o', 'pid,ppid,stat,time,wchan,args'], { encoding: 'utf8' })
  const rows = table.split('\n').map((text) => {
    const [id, parent] = text.trim().split(/\s+/, 2).map(Number)
    return { id, parent, text }
  })
  const tree = rows.filter(({ id }) => id === pid)
  // The loop also visits the rows that it adds.
  for (const { id } of tree) tree.push(...rows.filter(({ parent }) => parent === id))
  return tree.map(({ text }) => text)
}

/** Kills a command and its descendants after `limit` ms. `report` first gets their states and CPU times, which show where it hangs. */
export function killAfter(child: ChildProcess, limit: number, report: (text: string) => void): void {
  const timer = setTimeout(() => {
    const rows = listProcessTree(child.pid!)
    report([`These processes were still running after ${limit / 1000} s:`, ...rows].join('\n'))
    for (const row of rows) {
      try {
        process.kill(Number.parseInt(row, 10), 'SIGKILL')
      } catch {
        // It has ended with its parent.
      }
    }
  }, limit)
  child.on('exit', () => clearTimeout(timer))
}
