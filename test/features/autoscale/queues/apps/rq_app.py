"""An RQ application. README.md has its commands."""
import json
import sys
import time
from datetime import timedelta

from redis import Redis
from rq import Queue, Retry, get_current_job, suspension

redis = Redis("queue")


def log(event, job, later=0):
    redis.rpush("log:rq", f"{event} {job['id']} {int((time.time() + later) * 1000)}")


def perform(job):
    log("start", job)
    if job["retry"] and get_current_job().retries_left:
        raise RuntimeError("the first attempt fails")
    time.sleep(job["seconds"])
    log("done", job)


def add(job):
    log("due", job, job["delay"])
    # RQ's priorities are queues.
    queue = Queue("high" if job["priority"] else "default", connection=redis)
    retry = Retry(max=1, interval=job["retry"])
    if job["delay"]:
        queue.enqueue_in(timedelta(seconds=job["delay"]), "rq_app.perform", job, retry=retry)
    else:
        queue.enqueue("rq_app.perform", job, retry=retry)


if __name__ == "__main__":
    if sys.argv[1] == "add":
        for job in json.loads(sys.argv[2]):
            add(job)
    else:
        {"pause": suspension.suspend, "resume": suspension.resume}[sys.argv[1]](redis)
