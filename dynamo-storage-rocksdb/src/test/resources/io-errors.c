// Preloaded by IoErrorsIT. While the file "pread" or "sync" exists in the working directory, that call fails with EIO
// on the paths that match the glob in the file.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <unistd.h>

static int fails(const char *call, int fd) {
  char link[40], path[1000] = "", glob[1000] = "";
  int fault = open(call, O_RDONLY);
  if (fault < 0) return 0;
  sprintf(link, "/proc/self/fd/%d", fd);
  int matches = read(fault, glob, 999) > 0 && readlink(link, path, 999) > 0 && !fnmatch(glob, path, 0);
  close(fault);
  errno = EIO;
  return matches;
}

#define REAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))
ssize_t pread(int fd, void *to, size_t n, off_t at) { return fails("pread", fd) ? -1 : REAL(pread)(fd, to, n, at); }
ssize_t pread64(int fd, void *to, size_t n, off64_t at) { return pread(fd, to, n, at); }
int fsync(int fd) { return fails("sync", fd) ? -1 : REAL(fsync)(fd); }
int fdatasync(int fd) { return fails("sync", fd) ? -1 : REAL(fdatasync)(fd); }
