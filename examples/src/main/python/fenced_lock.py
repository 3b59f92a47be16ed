import contextlib, threading, time, redis

@contextlib.contextmanager
def fenced_lock(r, name):
    """Yields the token, and a function that says whether the lock is still held."""
    sent = time.monotonic()
    session, remaining = r.execute_command("Q.SESSION", "OPEN")
    until, done = sent + remaining / 1000 - 5, threading.Event()

    def renew():
        nonlocal until
        while not done.wait(2):
            with contextlib.suppress(redis.RedisError):
                sent = time.monotonic()
                remaining = r.execute_command("Q.SESSION", "RENEW", session)
                if time.monotonic() < until:  # a lost lock stays lost
                    until = sent + remaining / 1000 - 5

    threading.Thread(target=renew, daemon=True).start()
    try:
        first = 0
        while not first:
            token, first = r.execute_command("Q.CLAIM", session, 1, "LOCK", name, "TIMEOUT", 3000)
        yield token, lambda: not done.is_set() and time.monotonic() < until
    finally:
        done.set()
        with contextlib.suppress(redis.RedisError):  # the session also expires
            r.execute_command("Q.SESSION", "CLOSE", session)
