// Bulk operations of BullMQ on a plain port: bullmq-bulk.mjs PORT PREFIX. Each is one script or
// transaction on thousands of keys. Another client must see no error meanwhile.
import { Queue, FlowProducer } from 'bullmq';
import { Redis } from 'ioredis';
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';

const JOBS = 10_000;
const CHILDREN = 1_100;
const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };
const prefix = process.argv[3];
const queue = new Queue('bulk', { connection, prefix });
const flows = new FlowProducer({ connection, prefix });
const other = new Redis(connection);

let isDone = false;
const modest = (async () => {
  await other.del('a', 'b');
  for (let n = 1; !isDone; n++) {
    assert.equal(await other.incr('a'), n);
    assert.deepEqual(await other.multi().get('a').incr('b').exec(), [[null, `${n}`], [null, n]]);
    await pause(100);
  }
})();

async function timed(name, action) {
  const start = Date.now();
  const result = await action();
  console.error(`${name}: ${Date.now() - start} ms`);
  return result;
}

let lastId = 0;
const jobs = (count) =>
  Array.from({ length: count }, () => ({ name: 'job', queueName: 'bulk', opts: { jobId: `job-${++lastId}` } }));
const jobKeys = async () => (await other.keys(`${prefix}:bulk:job-*`)).length;

// A pipeline has a script for each job. Without a hash tag, each costs a log pass.
async function addByPipeline() {
  const pipelined = prefix.startsWith('{') ? JOBS : JOBS / 20;
  await queue.addBulk(jobs(pipelined));
  if (pipelined < JOBS) {
    await addByTransactions(JOBS - pipelined);
  }
}

async function addByTransactions(count = JOBS) {
  for (let part = 0; part < 4; part++) {
    await flows.addBulk(jobs(count / 4));
  }
}

async function addAndRemove(add, name, remove) {
  await timed(add.name, add);
  assert.equal(await queue.getWaitingCount(), JOBS);
  assert.equal(await jobKeys(), JOBS);
  await timed(name, remove);
  assert.equal(await queue.getWaitingCount(), 0);
  assert.equal(await jobKeys(), 0);
}

await addAndRemove(addByPipeline, 'clean', () => queue.clean(0, 0, 'wait'));
await addAndRemove(addByTransactions, 'drain', () => queue.drain());
await addAndRemove(addByTransactions, 'obliterate', () => queue.obliterate());

const children = jobs(CHILDREN);
const flow = await timed('flow', () => flows.add({ name: 'parent', queueName: 'bulk', children }));
assert.equal((await flow.job.getDependenciesCount()).unprocessed, CHILDREN);
assert.equal(await queue.getWaitingCount(), CHILDREN);
await timed('obliterate', () => queue.obliterate());
assert.deepEqual(await other.keys(`${prefix}:bulk:*`), []);

isDone = true;
await modest;
console.log('ok');
process.exit(0);
