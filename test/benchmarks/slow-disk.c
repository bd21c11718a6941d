/* slow-disk IMAGE FILE [FUSE options]: shows IMAGE as FILE. After SIGUSR1 each read takes a millisecond longer, however many are
 * under way. After SIGUSR2 none does. */
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <signal.h>
#include <unistd.h>

static int image;
static volatile sig_atomic_t is_slow;

static void on_signal(int number) { is_slow = number == SIGUSR1; }

static int result(ssize_t count) { return count < 0 ? -errno : (int)count; }

static void *begin(struct fuse_conn_info *connection, struct fuse_config *config) {
  connection->max_background = connection->congestion_threshold = 128;
  config->direct_io = 1;
  return NULL;
}

static int describe(const char *path, struct stat *facts, struct fuse_file_info *file) {
  return result(fstat(image, facts));
}

static int read_at(const char *path, char *bytes, size_t length, off_t at, struct fuse_file_info *file) {
  if (is_slow) usleep(1000);
  return result(pread(image, bytes, length, at));
}

static int write_at(const char *path, const char *bytes, size_t length, off_t at, struct fuse_file_info *file) {
  return result(pwrite(image, bytes, length, at));
}

int main(int count, char **words) {
  const struct fuse_operations operations = {.init = begin, .getattr = describe, .read = read_at, .write = write_at};
  image = open(words[1], O_RDWR);
  if (image < 0) return 1;
  signal(SIGUSR1, on_signal);
  signal(SIGUSR2, on_signal);
  return fuse_main(count - 1, words + 1, &operations, NULL);
}
