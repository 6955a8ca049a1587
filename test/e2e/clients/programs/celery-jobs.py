# A Celery worker or producer. See job-queues.ts for the environment and the output.
import itertools, os, sys, time
from celery import Celery
from kombu.exceptions import OperationalError
from kombu.transport.redis import QoS
from kombu.utils.functional import retry_over_time
from redis import RedisError

# As in docs/clients.md: without a retry, a disconnect right after BRPOP drops the job.
append = QoS.append
QoS.append = lambda *args: retry_over_time(append, RedisError, args, interval_start=0.1)

env = os.environ
app = Celery('jobs', broker=f"sentinel://127.0.0.1:{env['PORT']}")
app.conf.broker_transport_options = {'master_name': env['NAME'], 'visibility_timeout': 5}
app.conf.task_acks_late = True


@app.task(name='job')
def job(number):
    time.sleep(0.01)
    os.write(1, f'done {number}\n'.encode())


if env['ROLE'] == 'worker':
    app.worker_main(['--quiet', 'worker', '--concurrency=1'])
else:
    for number in itertools.count(1):
        try:
            job.delay(number)
            print('queued', number, flush=True)
        except OperationalError as error:
            print(error, file=sys.stderr)
        time.sleep(0.1)
