# An RQ worker or producer. See application-run.ts for the environment, the input and the output.
import os, time
from job_reports import from_guide, produce, report, report_errors
from rq import Queue, Worker

connection, job_options = from_guide('connection'), from_guide('job_options')


def job(number):
    time.sleep(0.01)
    report('done', number)


if queue := os.environ.get('QUEUE'):
    report_errors()
    Worker([queue], connection=connection).work(logging_level='WARNING')
else:
    produce(lambda queue, number: Queue(queue, connection=connection).enqueue('__main__.job', number, **job_options))
