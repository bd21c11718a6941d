# A client of the trial with redis-py. `clients.ts` says what it gets and prints.
import itertools, sys, time
import redis, redis.sentinel

role, name, password, port, *hosts = sys.argv[1:]
sentinels = redis.sentinel.Sentinel([(host, int(port)) for host in hosts], socket_timeout=0.5)
client = sentinels.master_for('mymaster', password=password)
now = lambda: int(time.time() * 1000)

for round in itertools.count(1):
    sent_at = now()
    try:
        client.set(f'{name}:{round}', 'x')
        count = client.incr(name)
        print('ok', sent_at, now(), round, count, flush=True)
    except redis.RedisError as error:
        print(type(error).__name__, flush=True)
    time.sleep(0.02)
