# redis-py, as its README has it. What the environment says: see client-run.ts.
import os, time
import redis
from redis.sentinel import Sentinel

env = os.environ
# Without a timeout, a host that falls silent would be waited for.
settings = dict(password=env['PASSWORD'], socket_timeout=1)
if env['BY'] == 'sentinel':
    sentinel = Sentinel([(env['HOST'], int(env['PORT']))], socket_timeout=10)
    client = sentinel.master_for(env['NAME'], **settings)
else:
    client = redis.Redis(host=env['HOST'], port=int(env['PORT']), **settings)

count = 0
while True:
    count += 1
    while True:
        try:
            client.rpush(env['KEY'], count)
            break
        except redis.exceptions.RedisError as fault:
            print('no', count, type(fault).__name__, flush=True)
            time.sleep(0.005)
    print('ok', count, flush=True)
    time.sleep(0.005)
