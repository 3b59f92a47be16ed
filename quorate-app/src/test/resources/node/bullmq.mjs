// Processes jobs of BullMQ: bullmq.mjs PORT... of the cluster's nodes, which has Redis Cluster's
// protocol. Prints "running" when a node may be killed, and reads a line when it has come back.
// A single PORT is a plain port: then BullMQ has its default settings, and must see no error.
import { Queue, QueueEvents, Worker, FlowProducer } from 'bullmq';
import { Cluster } from 'ioredis';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';

const nodes = process.argv.slice(2).map((port) => ({ host: '127.0.0.1', port: Number(port) }));
const isPlain = nodes.length === 1;
const connect = () =>
  isPlain ? nodes[0] : new Cluster(nodes, { redisOptions: { maxRetriesPerRequest: null } });
const settings = isPlain ? {} : { prefix: '{bull}' };

const queue = new Queue('mail', { connection: connect(), ...settings });
const events = new QueueEvents('mail', { connection: connect(), ...settings });
const done = new Map();
const worker = new Worker(
  'mail',
  async (job) => {
    if (job.name === 'broken') {
      throw new Error('this job always fails');
    }
    if (job.name === 'second attempt' && job.attemptsMade === 0) {
      throw new Error('this job fails once');
    }
    done.set(job.id, (done.get(job.id) ?? 0) + 1);
    return { to: job.data.to };
  },
  { connection: connect(), ...settings, concurrency: 5 },
);
for (const one of [queue, events, worker]) {
  // connections are lost when a node is killed
  one.on('error', (error) => console.error(error.message));
}
await events.waitUntilReady();

// the first script takes long on a busy machine
while (!(await queue.add('plain', { to: 'first' }).catch(() => null))) {
  await pause(100);
}

// a job, a late one, one that succeeds when it is repeated, and one that fails for good
const added = await Promise.all([
  queue.add('plain', { to: 'ada' }),
  queue.add('late', { to: 'grace' }, { delay: 500 }),
  queue.add('second attempt', { to: 'alan' }, { attempts: 3, backoff: 100 }),
]);
const results = await Promise.all(added.map((job) => job.waitUntilFinished(events, 60_000)));
assert.deepEqual(results, [{ to: 'ada' }, { to: 'grace' }, { to: 'alan' }]);
const broken = await queue.add('broken', {}, { attempts: 2 });
await assert.rejects(broken.waitUntilFinished(events, 60_000), /always fails/);
assert.equal((await queue.getFailed())[0].attemptsMade, 2);

// repeated jobs
let ticks = 0;
worker.on('completed', (job) => (ticks += job.name === 'tick' ? 1 : 0));
await queue.upsertJobScheduler('ticks', { every: 200 }, { name: 'tick', data: { to: 'all' } });
while (ticks < 3) {
  await pause(50);
}
await queue.removeJobScheduler('ticks');

// a job that waits for others
const flows = new FlowProducer({ connection: connect(), ...settings });
flows.on('error', (error) => console.error(error.message));
const flow = await flows.add({
  name: 'parent',
  queueName: 'mail',
  data: { to: 'parent' },
  children: [{ name: 'child', queueName: 'mail', data: { to: 'child' } }],
});
assert.deepEqual(await flow.job.waitUntilFinished(events, 60_000), { to: 'parent' });

// jobs while a node is killed and started again
console.log('running');
let isBack = false;
once(createInterface({ input: process.stdin }), 'line').then(() => (isBack = true));
const least = isPlain ? 10 : 50;
const ids = [];
for (let i = 0; !isBack || i < least; i++) {
  try {
    ids.push((await queue.add('plain', { to: `n${i}` })).id);
  } catch (error) {
    assert.ok(!isPlain, error);
    console.error(`job ${i}: ${error.message}`);
  }
  await pause(20);
}
while (ids.some((id) => !done.has(id))) {
  await pause(50);
}
assert.ok(ids.length >= least);
assert.ok(!isPlain || ids.every((id) => done.get(id) === 1));

await Promise.all([worker.close(), events.close(), queue.close(), flows.close()]);
console.log('ok');
process.exit(0);
