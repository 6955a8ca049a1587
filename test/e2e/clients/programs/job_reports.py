# What the Python applications share. See application-run.ts for the environment, the input and the output.
import logging, os, sys, threading


def report(event, text):
    os.write(1, f'{event} {" ".join(str(text).split())[:300]}\n'.encode())


def from_guide(name):
    scope = {'password': os.environ['PASSWORD']}
    exec(os.environ['SETTINGS'], scope)
    return scope[name]


class ErrorReporter(logging.Handler):
    def emit(self, record):
        if record.name != 'py.warnings':
            report('error', f'{record.getMessage()} {record.exc_info[1] if record.exc_info else ""}')


def report_errors():
    logging.basicConfig(handlers=[ErrorReporter(logging.WARNING), logging.StreamHandler()])
    threading.excepthook = lambda failure: report('error', f'a thread exited: {failure.exc_value}')


def produce(enqueue):
    for line in sys.stdin:
        queue, number = line.split()
        try:
            enqueue(queue, int(number))
            report('queued', number)
        except Exception as error:
            report('error', f'enqueue: {error!r}')
