// Preloaded by SlowDisks. Each sync lasts as many milliseconds as the file in $SYNC_TIME_FILE says, if that exists.
// The file is read again during the wait, so a sync that hangs can be released.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static long sync_millis(void) {
  long millis = 0;
  FILE *file = fopen(getenv("SYNC_TIME_FILE"), "r");
  if (!file) return 0;
  if (fscanf(file, "%ld", &millis) != 1) millis = 0;
  fclose(file);
  return millis;
}

static void delay(void) {
  for (long waited = 0; waited < sync_millis(); waited += 50) usleep(50000);
}

#define REAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))
int fsync(int fd) { delay(); return REAL(fsync)(fd); }
int fdatasync(int fd) { delay(); return REAL(fdatasync)(fd); }
