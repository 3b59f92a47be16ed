// The page of an application's entities.
import {json} from './api.js';
import {card, heading, table} from './dom.js';
import {age, bytes, number} from './format.js';

export async function entitiesPage() {
  const [all, outbox] = await Promise.all([json('v1/entities'), json('v1/outbox')]);
  return [
    heading('Entities'),
    card('entities', 'Sizes by type, for one replica',
      table([
        ['Type', one => one.type.replace(/#once$/, ' (idempotency keys)').replace(/#failed-timer$/, ' (failed timers)'), 'long'],
        ['Entities', one => number(one.count)],
        ['Size', one => bytes(one.bytes)],
      ], all.types, all.unknown ? `The sizes are not known: ${all.unknown}.` : 'This cluster stores no entities.')),
    ...(all.backfills ?? []).length ? [card('backfills', 'Backfills',
      table([
        ['Type', one => one.type, 'long'],
        ['Backfill', one => one.name, 'long'],
        ['State', one => one.state + (one.lacking.length ? `; not on nodes ${one.lacking.join(', ')}` : ''), 'long'],
        ['Progress', one => `${one.percent} %`],
        ['Failed', one => number(one.failed)],
      ], all.backfills, ''))] : [],
    card('outbox', outboxTitle(outbox),
      table([
        ['Sender', one => one.type, 'long'],
        ['Kind', one => one.kind, 'long'],
        ['Waiting', one => number(one.count)],
        ['Size', one => bytes(one.bytes)],
      ], outbox.backlog, outbox.unknown ? `The backlog is not known: ${outbox.unknown}.` : 'All outboxes are empty.')),
    card('outbox-failures', 'The oldest messages and tasks that fail; quorate outbox shows what is hidden',
      table([
        ['Sender', one => `${one.type} ${one.key}`, 'long'],
        ['Item', one => `${one.what} (${one.id})`, 'long'],
        ['Age', one => age(one.created)],
        ['Attempts', one => number(one.attempts)],
        ['Error', one => one.error, 'long'],
      ], outbox.oldest, 'None fails.')),
  ];
}

function outboxTitle({ paused, paused_classes: classes = [] }) {
  return ['Outboxes',
    paused && `tasks wait for an operator after ${paused}`,
    classes.length && `paused classes of tasks: ${classes.join(', ')}`].filter(Boolean).join('; ');
}
