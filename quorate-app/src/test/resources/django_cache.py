"""Uses django-redis with its default settings. REDIS_URL names a server, and gets database 1."""
import os
import select
import sys

import redis
from django.conf import settings

url = os.environ["REDIS_URL"]
settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url + "/1"}}
)
from django.core.cache import cache  # noqa: E402 (needs the settings)

first = redis.Redis.from_url(url)
first.set(":1:name", "database 0")
cache.set("name", {"first": "Ada"}, timeout=600)
assert cache.get("name") == {"first": "Ada"} and 0 < cache.ttl("name") <= 600
assert not cache.add("name", "other")
many = {f"item:{i}": i for i in range(300)}
cache.set_many(many)
assert cache.get_many(many) == many
assert cache.incr("item:7", 3) == 10
page = bytes(range(256)) * 8192
cache.set("page", page)
assert cache.get("page") == page
assert sorted(cache.keys("item:29?")) == [f"item:29{i}" for i in range(10)]
assert cache.delete_pattern("item:1*") == 111
with cache.lock("lock", timeout=60):
    assert not cache.lock("lock").acquire(blocking=False)
cache.clear()
assert cache.get("name") is None and first.get(":1:name") == b"database 0"

# counters in all groups, while a node is killed
counters = [f"counter:{i}" for i in range(64)]
cache.set_many(dict.fromkeys(counters, 0), timeout=None)
print("running", flush=True)
rounds = 0
is_last = False
while not is_last:
    is_last = bool(select.select([sys.stdin], [], [], 0)[0])
    rounds += 1
    assert all(cache.incr(counter) == rounds for counter in counters)
assert cache.get_many(counters) == dict.fromkeys(counters, rounds)
print("ok")
