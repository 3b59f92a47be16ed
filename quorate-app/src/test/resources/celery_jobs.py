"""Runs tasks of Celery, with its default settings. REDIS_URL names broker and result backend."""
import os
import select
import subprocess
import sys

from celery import Celery, chord

app = Celery("celery_jobs", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])


@app.task(name="add")
def add(a, b):
    return a + b


@app.task(name="total")
def total(numbers):
    return sum(numbers)


@app.task(name="second_attempt", bind=True)
def second_attempt(self):
    if self.request.retries == 0:
        raise self.retry(countdown=0.1)
    return self.request.retries


@app.task(name="note")
def note(number):
    app.backend.client.rpush("celery-notes", number)
    return number


if __name__ == "__main__":
    command = [sys.executable, "-m", "celery", "-A", "celery_jobs", "worker"]
    worker = subprocess.Popen(command, stdout=sys.stderr)
    try:
        sums = [add.apply_async((i, 1), priority=i) for i in range(10)]
        assert [one.get(timeout=120) for one in sums] == list(range(1, 11))
        assert second_attempt.delay().get(timeout=120) == 1
        assert chord(add.s(i, i) for i in range(5))(total.s()).get(timeout=120) == 20
        assert len(app.control.ping(timeout=120, limit=1)) == 1

        # tasks while a node is killed
        print("running", flush=True)
        sent = []
        while not select.select([sys.stdin], [], [], 0.05)[0]:
            sent.append(note.delay(len(sent)))
        sent.append(note.delay(len(sent)))
        numbers = list(range(len(sent)))
        assert [one.get(timeout=120) for one in sent] == numbers
        assert sorted(map(int, app.backend.client.lrange("celery-notes", 0, -1))) == numbers
    finally:
        worker.terminate()
        worker.wait()
    print("ok")
