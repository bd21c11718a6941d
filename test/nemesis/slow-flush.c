/* Preloaded into a server: each flush first waits for as many milliseconds as the file $SLOW_FLUSH_FILE says. The file is read
 * again while it waits, so a flush that hangs ends when the disk is well. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long delay_ms(void) {
  char text[24] = {0};
  const char *path = getenv("SLOW_FLUSH_FILE");
  int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  ssize_t length = read(fd, text, sizeof text - 1);
  close(fd);
  return length > 0 ? atol(text) : 0;
}

static long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void wait_for_disk(void) {
  long began = now_us(), left_us;
  while ((left_us = delay_ms() * 1000 - (now_us() - began)) > 0) usleep(left_us < 10000 ? left_us : 10000);
}

int fsync(int fd) {
  wait_for_disk();
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  wait_for_disk();
  return syscall(SYS_fdatasync, fd);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t at) {
  if (fcntl(fd, F_GETFL) & (O_DIRECT | O_DSYNC)) wait_for_disk();
  return syscall(SYS_pwrite64, fd, bytes, length, at);
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t at) { return pwrite64(fd, bytes, length, at); }
