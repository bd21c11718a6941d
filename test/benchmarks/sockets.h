/* The clock and the connections of the clients in C. Any failure ends the program with status 1. */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <time.h>

#define SILENCE_MS_MAX 30000

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void watch(int epoll, int file, void *whose) {
  struct epoll_event event = {EPOLLIN, {whose}};
  if (epoll_ctl(epoll, EPOLL_CTL_ADD, file, &event) < 0) err(1, "epoll_ctl");
}

static int dial(const char *host, int port) {
  struct sockaddr_in address = {AF_INET, htons(port), {inet_addr(host)}, {0}};
  int file = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  if (connect(file, (struct sockaddr *)&address, sizeof address) < 0) err(1, "connect");
  setsockopt(file, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  return file;
}
