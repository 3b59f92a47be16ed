// Two Socket.IO servers with the Redis adapter: socket-io.mjs PORT PORT of two nodes' plain ports.
import { createAdapter } from '@socket.io/redis-adapter';
import { createClient } from 'redis';
import { Server } from 'socket.io';
import { io as connect } from 'socket.io-client';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';

const serve = async (port) => {
  const publisher = createClient({ url: `redis://127.0.0.1:${port}` });
  const subscriber = publisher.duplicate();
  await Promise.all([publisher.connect(), subscriber.connect()]);
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const server = new Server(http, { adapter: createAdapter(publisher, subscriber) });
  await subscriber.ping(); // after its subscriptions
  return { server, url: `http://127.0.0.1:${http.address().port}` };
};
const [near, far] = await Promise.all(process.argv.slice(2).map(serve));
const rooms = ['a', 'b', 'c', 'd', 'e'];
near.server.on('connection', (socket) => socket.join(rooms));
const client = connect(near.url);
const received = [];
client.on('number', (number) => received.push(number));
await once(client, 'connect');

assert.equal((await far.server.fetchSockets()).length, 1);
const numbers = [...Array(200).keys()];
const emit = (number) => far.server.to(rooms[number % rooms.length]).emit('number', number);
numbers.forEach(emit);

// events while a third node is killed
console.log('running');
let isOver = false;
once(createInterface({ input: process.stdin }), 'line').then(() => (isOver = true));
while (!isOver) {
  await pause(20);
  emit(numbers.length);
  numbers.push(numbers.length);
}
assert.equal((await far.server.fetchSockets()).length, 1);
while (received.length < numbers.length) {
  await pause(10);
}
assert.deepEqual(received, numbers);
console.log('ok');
process.exit(0);
