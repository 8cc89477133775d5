/* Loaded into each daemon with LD_PRELOAD. Slows and fails fsync, shifts the clock, and kills the process when it logs a text.
 * The harness sets the faults in a shared file, and reads there how often they happened. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* The same order as `Field` in shim.rs. */
static volatile struct control {
  int64_t slow_ms, slowed, fail, failed, shift_s, shifted, armed, sprung;
  char text[256];
} *control;

static int (*real_clock)(clockid_t, struct timespec *);

[[gnu::constructor]] static void attach() {
  int fd = open(getenv("VERBUND_SHIM"), O_RDWR | O_CLOEXEC);
  void *shared = mmap(nullptr, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (shared == MAP_FAILED) abort();

  close(fd);
  real_clock = dlsym(RTLD_NEXT, "clock_gettime");
  control = shared;
}

static int is_raft_log(int fd) {
  char link[32], path[512] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/log-");
}

static int sync_file(long call, int fd) {
  /* Only one call fails, as in Linux, where the next one succeeds although the data is lost. */
  if (control->fail && is_raft_log(fd) && __atomic_exchange_n(&control->fail, 0, __ATOMIC_SEQ_CST)) {
    control->failed++;
    errno = EIO;
    return -1;
  }

  if (control->slow_ms) {
    control->slowed++;
    poll(nullptr, 0, (int)control->slow_ms);
  }
  return (int)syscall(call, fd);
}

int fsync(int fd) { return sync_file(SYS_fsync, fd); }
int fdatasync(int fd) { return sync_file(SYS_fdatasync, fd); }

int clock_gettime(clockid_t clock, struct timespec *time) {
  /* The allocator reads the clock before the constructor has run. */
  if (!control) return (int)syscall(SYS_clock_gettime, clock, time);

  int result = real_clock(clock, time);
  if (result == 0 && clock == CLOCK_REALTIME && control->shift_s) {
    time->tv_sec += control->shift_s;
    control->shifted++;
  }
  return result;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  ssize_t written = syscall(SYS_write, fd, bytes, length);

  if (fd == STDERR_FILENO && control && control->armed) {
    const char *text = (const char *)control->text;
    if (memmem(bytes, length, text, strlen(text))) {
      control->sprung++;
      kill(getpid(), SIGKILL);
    }
  }
  return written;
}
