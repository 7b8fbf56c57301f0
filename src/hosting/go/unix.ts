/** Adds what libraries for Unix need to golang.org/x/sys/unix, which is empty for WebAssembly. */
import { added } from './internals.js'

/** The names that mean the same in the packages unix and syscall. */
const SHARED_NAMES = {
  const: [
    'PROT_NONE PROT_READ PROT_WRITE PROT_EXEC MS_ASYNC MS_INVALIDATE MS_SYNC LOCK_SH LOCK_EX LOCK_NB LOCK_UN',
    'MAP_FILE MAP_SHARED MAP_PRIVATE MAP_ANON MAP_ANONYMOUS MAP_NORESERVE MAP_POPULATE',
    'MADV_NORMAL MADV_RANDOM MADV_SEQUENTIAL MADV_WILLNEED MADV_DONTNEED SYS_MADVISE SYS_MSYNC SYS_MLOCK SYS_MUNLOCK',
    'O_SYNC O_DSYNC O_RSYNC O_NOATIME O_NOCTTY O_NONBLOCK',
    'EACCES EAGAIN EBADF EEXIST EINTR EINVAL ENODEV ENOENT ENOMEM ENOSPC ENOSYS ENOTSUP EWOULDBLOCK',
  ],
  var: ['Mmap Munmap Madvise Mlock Munlock Getpagesize Flock Fsync Fdatasync Ftruncate Syscall'],
  type: ['Errno'],
}

/** Returns the file that is added to golang.org/x/sys/unix. */
export const unixFile = (): string =>
  added('unix.go') +
  Object.entries(SHARED_NAMES)
    .flatMap(([kind, lines]) =>
      lines.flatMap((line) => line.split(' ')).map((name) => `${kind} ${name} = syscall.${name}\n`),
    )
    .join('')
