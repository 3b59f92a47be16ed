// Calls work(token, isHeld) under a lock. `redis` is a client of ioredis.
export async function withLock(redis, name, work) {
  const opened = performance.now();
  const [session, remaining] = await redis.call("Q.SESSION", "OPEN");
  let until = opened + remaining - 5000;
  const isHeld = () => performance.now() < until;
  const [renewals, waits] = [redis.duplicate(), redis.duplicate()]; // neither blocks other calls
  const timer = setInterval(async () => {
    const sent = performance.now();
    const left = await renewals.call("Q.SESSION", "RENEW", session).catch(() => 0);
    if (left && isHeld()) until = sent + left - 5000; // a lost lock stays lost
  }, 3000);
  try {
    for (;;) {
      const [token, first] = await waits.call("Q.CLAIM", session, 1, "LOCK", name, "TIMEOUT", 3000);
      if (first) return await work(token, isHeld);
    }
  } finally {
    until = 0;
    clearInterval(timer);
    await redis.call("Q.SESSION", "CLOSE", session).catch(() => {}); // the session also expires
    renewals.disconnect();
    waits.disconnect();
  }
}
