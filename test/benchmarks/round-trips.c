/*
 * Clients as those of `redis-benchmark`, which also send each key to its master, can wait for replicas, and check every reply.
 * `redis-benchmark --cluster` would give its keys tags, and needs a thread for each master.
 *
 *   round-trips HOST PORT[,PORT…] CLIENTS PIPELINE KEYS COUNT AWAITED_REPLICAS REPLY COMMAND KEY [ARG…]
 *
 * The ports own equal runs of slots, in their order. A client has a connection to each. It divides a pipeline among them, ends
 * each part with WAIT if replicas are awaited, and goes on when it has all replies. Each `__rand_int__` becomes a number below KEYS.
 *
 * An argument `;` begins a further command, as for a transaction. The commands then count as one, and go to the master of the
 * first key. REPLY has a beginning for each of them, with `;` between.
 *
 * Prints the commands a second, the p99.9 of the round trips in milliseconds, and its own processor time for a command in
 * microseconds. A reply that does not begin with REPLY ends it with status 1.
 */
#define _GNU_SOURCE
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sockets.h"

#define ANY "__rand_int__"
#define DIGITS 12
#define SLOTS 16384
#define MASTERS_MAX 8
#define NUMBERS_MAX 32
#define STEPS_MAX 16
/* Limits a part of a pipeline, and also its replies. */
#define BYTES_MAX 65536

struct connection {
  struct client *client;
  int file, open_commands, step, is_waiting, received;
  char input[BYTES_MAX];
};

struct client {
  struct connection to[MASTERS_MAX];
  int open_connections;
  double began;
};

static int masters, pipeline, keys, awaited_replicas;
static char command[BYTES_MAX], wait_command[64], wait_reply[16];
static int command_length, key_length, number_count, steps;
static char *key, *numbers[NUMBERS_MAX], *replies[STEPS_MAX];
static unsigned short crc_table[256];

static char *append_command(char *end, int count, char **args) {
  end += sprintf(end, "*%d\r\n", count);
  for (int at = 0; at < count; at += 1) {
    end += sprintf(end, "$%zu\r\n", strlen(args[at]));
    if (at == 1 && key == NULL) key = end, key_length = strlen(args[at]);
    end += sprintf(end, "%s\r\n", args[at]);
  }
  return end;
}

static void prepare_commands(int count, char **args, char *beginnings) {
  char *end = command;
  for (int first = 0, at = 0; at <= count; at += 1) {
    if (at < count && strcmp(args[at], ";") != 0) continue;
    if (steps == STEPS_MAX || beginnings == NULL) errx(2, "there are too many commands, or too few replies");
    replies[steps++] = strsep(&beginnings, ";");
    end = append_command(end, at - first, args + first);
    first = at + 1;
  }
  command_length = end - command;
  for (char *at = command; (at = strstr(at, ANY)) != NULL; at += DIGITS) {
    if (number_count == NUMBERS_MAX) errx(2, "the command has too many numbers");
    numbers[number_count++] = at;
  }
  sprintf(wait_command, "*3\r\n$4\r\nWAIT\r\n$1\r\n%d\r\n$1\r\n0\r\n", awaited_replicas);
  sprintf(wait_reply, ":%d\r", awaited_replicas);
  if (pipeline * command_length + sizeof wait_command > BYTES_MAX) errx(2, "the pipeline is too long");
}

static void prepare_crc(void) {
  for (int byte = 0; byte < 256; byte += 1) {
    unsigned short crc = byte << 8;
    for (int bit = 0; bit < 8; bit += 1) crc = crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1;
    crc_table[byte] = crc;
  }
}

static int master_of_key(void) {
  char *from = key, *end = key + key_length, *open = memchr(key, '{', key_length);
  char *close = open == NULL ? NULL : memchr(open, '}', end - open);
  if (close != NULL && close > open + 1) from = open + 1, end = close;
  unsigned short crc = 0;
  for (; from < end; from += 1) crc = (crc << 8) ^ crc_table[(crc >> 8) ^ (unsigned char)*from];
  return crc % SLOTS * masters / SLOTS;
}

static void draw_numbers(void) {
  for (int at = 0; at < number_count; at += 1)
    for (int digit = DIGITS - 1, left = lrand48() % keys; digit >= 0; digit -= 1, left /= 10)
      numbers[at][digit] = '0' + left % 10;
}

static void ask(struct client *client) {
  static char parts[MASTERS_MAX][BYTES_MAX];
  for (int at = 0; at < pipeline; at += 1) {
    draw_numbers();
    int master = master_of_key();
    memcpy(parts[master] + command_length * client->to[master].open_commands++, command, command_length);
  }
  client->began = now();
  for (int master = 0; master < masters; master += 1) {
    struct connection *to = &client->to[master];
    int length = command_length * to->open_commands;
    if (length == 0) continue;
    to->is_waiting = awaited_replicas > 0;
    if (to->is_waiting) length = stpcpy(parts[master] + length, wait_command) - parts[master];
    if (write(to->file, parts[master], length) != length) err(1, "write");
    client->open_connections += 1;
  }
}

/* Returns NULL if the reply is not complete. */
static char *end_of_reply(char *from, char *end) {
  char *line_end = memchr(from, '\n', end - from);
  if (line_end == NULL) return NULL;
  char *next = line_end + 1;
  int size = *from == '$' || *from == '*' ? atoi(from + 1) : -1;
  if (*from == '$' && size >= 0) return end - next >= size + 2 ? next + size + 2 : NULL;
  for (; size > 0 && next != NULL; size -= 1) next = end_of_reply(next, end);
  return next;
}

static void check_reply(struct connection *from, char *bytes, int length) {
  char *expected = from->open_commands > 0 ? replies[from->step] : from->is_waiting ? wait_reply : NULL;
  if (expected == NULL || strncmp(bytes, expected, strlen(expected)) != 0) errx(1, "unexpected reply %.*s", length, bytes);
  if (from->open_commands == 0) from->is_waiting = 0;
  else if ((from->step = (from->step + 1) % steps) == 0) from->open_commands -= 1;
}

/* Returns whether the client now has all its replies. */
static int receive(struct connection *from) {
  int length = read(from->file, from->input + from->received, BYTES_MAX - from->received);
  if (length <= 0) errx(1, "the server has closed a connection, or its reply is too long");
  char *at = from->input, *end = at + from->received + length;
  for (char *next; (next = end_of_reply(at, end)) != NULL; at = next) check_reply(from, at, next - at);
  memmove(from->input, at, from->received = end - at);
  return from->open_commands == 0 && !from->is_waiting && --from->client->open_connections == 0;
}

static struct client *new_client(int epoll, const char *host, const int *ports) {
  struct client *client = calloc(1, sizeof *client);
  for (int master = 0; master < masters; master += 1) {
    client->to[master].client = client;
    client->to[master].file = dial(host, ports[master]);
    watch(epoll, client->to[master].file, &client->to[master]);
  }
  return client;
}

static int ascending(const void *one, const void *other) {
  return (*(double *)one > *(double *)other) - (*(double *)one < *(double *)other);
}

int main(int count, char **words) {
  if (count < 11) errx(2, "round-trips HOST PORTS CLIENTS PIPELINE KEYS COUNT AWAITED_REPLICAS REPLY COMMAND KEY [ARG...]");
  int ports[MASTERS_MAX], width = atoi(words[3]), epoll = epoll_create1(0);
  for (char *port; masters < MASTERS_MAX && (port = strsep(&words[2], ",")) != NULL;) ports[masters++] = atoi(port);
  pipeline = atoi(words[4]), keys = atoi(words[5]), awaited_replicas = atoi(words[7]);
  long total = ceil(atof(words[6]) / pipeline), sent = 0, answered = 0;
  double *latencies = calloc(total, sizeof *latencies);
  prepare_commands(count - 9, words + 9, words[8]);
  prepare_crc();
  srand48(getpid());

  double began = now();
  for (; sent < width && sent < total; sent += 1) ask(new_client(epoll, words[1], ports));
  while (answered < total) {
    struct epoll_event events[256];
    int ready = epoll_wait(epoll, events, 256, SILENCE_MS_MAX);
    if (ready == 0) errx(1, "the server does not answer");
    for (int at = 0; at < ready; at += 1) {
      struct connection *from = events[at].data.ptr;
      if (!receive(from)) continue;
      latencies[answered++] = now() - from->client->began;
      if (sent++ < total) ask(from->client);
    }
  }
  double seconds = now() - began, used = (double)clock() / CLOCKS_PER_SEC, commands = total * pipeline;
  qsort(latencies, total, sizeof *latencies, ascending);
  printf("%f %f %f\n", commands / seconds, 1e3 * latencies[(long)ceil(0.999 * total) - 1], 1e6 * used / commands);
}
