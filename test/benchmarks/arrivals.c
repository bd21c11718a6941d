/*
 * Independent clients for `latency.ts`. Commands are due at the instants of a Poisson process, whether earlier ones are answered or
 * not, and go over the connections in turn. Timers of Node would send them in clumps, one in each millisecond.
 *
 *   arrivals HOST PORT CONNECTIONS PER_SECOND SECONDS SETS_PERCENT KEYS
 *
 * Prints the latency of each command in microseconds, counted from when it was due. An error of the server ends it with status 1.
 */
#define _GNU_SOURCE
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "sockets.h"

#define VALUE "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"

struct connection {
  int file;
  /* The number of the oldest command that is not answered. The next one is higher by the number of connections. */
  long oldest;
  int is_in_line;
};

static void ask(int file, int is_set, long key) {
  char command[160];
  int length = is_set ? sprintf(command, "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012ld\r\n$64\r\n" VALUE "\r\n", key)
                      : sprintf(command, "*2\r\n$3\r\nGET\r\n$16\r\nkey:%012ld\r\n", key);
  if (write(file, command, length) != length) err(1, "write");
}

/* Returns how many replies have begun. Each begins with a line that is not the value, and small replies arrive whole. */
static int receive(struct connection *from) {
  char bytes[65536];
  int length = read(from->file, bytes, sizeof bytes), replies = 0;
  if (length <= 0) errx(1, "the server has closed a connection");
  for (int at = 0; at < length; at += 1) {
    if (!from->is_in_line && bytes[at] == '-') errx(1, "the server has answered %.*s", length - at, bytes + at);
    if (!from->is_in_line && bytes[at] != VALUE[0]) replies += 1;
    from->is_in_line = bytes[at] != '\n';
  }
  return replies;
}

int main(int count, char **words) {
  if (count != 8) errx(2, "arrivals HOST PORT CONNECTIONS PER_SECOND SECONDS SETS_PERCENT KEYS");
  int width = atoi(words[3]), sets_percent = atoi(words[6]);
  double rate = atof(words[4]);
  long total = rate * atof(words[5]), keys = atol(words[7]), sent = 0, answered = 0;
  double *due = calloc(total, sizeof *due), *latencies = calloc(total, sizeof *latencies);
  struct connection *connections = calloc(width, sizeof *connections);
  int epoll = epoll_create1(0), timer = timerfd_create(CLOCK_MONOTONIC, 0);
  prctl(PR_SET_TIMERSLACK, 1);
  watch(epoll, timer, NULL);
  for (int at = 0; at < width; at += 1) {
    connections[at] = (struct connection){dial(words[1], atoi(words[2])), at, 0};
    watch(epoll, connections[at].file, &connections[at]);
  }
  /* The server accepts the connections meanwhile. */
  double instant = now() + 0.3;
  for (long at = 0; at < total; at += 1) due[at] = instant -= log(1 - drand48()) / rate;

  while (answered < total) {
    for (; sent < total && due[sent] <= now(); sent += 1)
      ask(connections[sent % width].file, lrand48() % 100 < sets_percent, lrand48() % keys);
    struct itimerspec next = {{0, 0}, {0, 0}};
    if (sent < total) next.it_value = (struct timespec){due[sent], fmod(due[sent], 1) * 1e9};
    timerfd_settime(timer, TFD_TIMER_ABSTIME, &next, NULL);
    struct epoll_event events[256];
    int ready = epoll_wait(epoll, events, 256, SILENCE_MS_MAX);
    if (ready == 0) errx(1, "the server does not answer");
    for (int at = 0; at < ready; at += 1) {
      struct connection *from = events[at].data.ptr;
      for (int replies = from == NULL ? 0 : receive(from); replies > 0; replies -= 1, from->oldest += width)
        latencies[answered++] = now() - due[from->oldest];
    }
  }
  for (long at = 0; at < total; at += 1) printf("%.0f\n", 1e6 * latencies[at]);
}
