/* hiredis, as its README has it. It knows no Sentinels: the program asks one itself. What the environment says: see client-run.ts. */
#include <hiredis/hiredis.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct timeval patience = {1, 0};

static redisContext *reach(const char *host, int port) {
  redisContext *client = redisConnectWithTimeout(host, port, patience);
  if (client != NULL && client->err == 0 && redisSetTimeout(client, patience) == REDIS_OK) return client;
  if (client != NULL) redisFree(client);
  return NULL;
}

static redisContext *primary(void) {
  redisContext *client = reach(getenv("HOST"), atoi(getenv("PORT")));
  if (client == NULL || strcmp(getenv("BY"), "sentinel") != 0) return client;
  redisReply *place = redisCommand(client, "SENTINEL get-master-addr-by-name %s", getenv("NAME"));
  redisContext *found = NULL;
  if (place != NULL && place->type == REDIS_REPLY_ARRAY && place->elements == 2)
    found = reach(place->element[0]->str, atoi(place->element[1]->str));
  freeReplyObject(place);
  redisFree(client);
  return found;
}

static int push(redisContext *client, int count) {
  redisReply *reply = redisCommand(client, "RPUSH %s %d", getenv("KEY"), count);
  int isDone = reply != NULL && reply->type == REDIS_REPLY_INTEGER;
  freeReplyObject(reply);
  return isDone;
}

int main(void) {
  redisContext *client = NULL;
  setvbuf(stdout, NULL, _IOLBF, 0);
  /* To write to a connection that the server has closed would end the program without a word. */
  signal(SIGPIPE, SIG_IGN);
  for (int count = 1;; count++) {
    for (;;) {
      if (client == NULL && (client = primary()) != NULL)
        freeReplyObject(redisCommand(client, "AUTH %s", getenv("PASSWORD")));
      if (client != NULL && push(client, count)) break;
      printf("no %d %s\n", count, client == NULL ? "no connection" : client->errstr);
      if (client != NULL) redisFree(client);
      client = NULL;
      usleep(5000);
    }
    printf("ok %d\n", count);
    usleep(5000);
  }
}
