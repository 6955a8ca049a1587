# A Celery worker or producer. See application-run.ts for the environment, the input and the output.
import os, time
from celery.signals import setup_logging
from job_reports import from_guide, produce, report, report_errors

app = from_guide('app')
setup_logging.connect(lambda **_: report_errors(), weak=False)


@app.task(name='job')
def job(number):
    time.sleep(0.01)
    report('done', number)


if queue := os.environ.get('QUEUE'):
    app.worker_main(['--quiet', 'worker', '--concurrency=1', f'--queues={queue}', f'--hostname={queue}@lab'])
else:
    produce(lambda queue, number: job.apply_async([number], queue=queue))
