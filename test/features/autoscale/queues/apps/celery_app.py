"""A Celery application. README.md has its commands."""
import json
import os
import sys
import time

from celery import Celery
from redis import Redis

app = Celery("celery_app", broker="redis://queue")
app.conf.task_acks_late = True
app.conf.worker_prefetch_multiplier = 1
if "PREFIX" in os.environ:
    app.conf.broker_transport_options = {
        "global_keyprefix": os.environ["PREFIX"],
        "priority_steps": list(range(10)),
        "sep": ":",
    }


def log(event, job, later=0):
    Redis("queue").rpush("log:celery", f"{event} {job['id']} {int((time.time() + later) * 1000)}")


@app.task(bind=True, name="perform")
def perform(task, job):
    log("start", job)
    if job["retry"] and task.request.retries == 0:
        raise task.retry(countdown=job["retry"])
    time.sleep(job["seconds"])
    log("done", job)


if __name__ == "__main__":
    for job in json.loads(sys.argv[2]):
        log("due", job, job["delay"])
        perform.apply_async([job], priority=job["priority"], countdown=job["delay"] or None)
