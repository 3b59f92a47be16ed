// The page of an application's entities.
import {json} from './api.js';
import {card, heading, table} from './dom.js';
import {bytes, number} from './format.js';

export async function entitiesPage() {
  const all = await json('v1/entities');
  return [
    heading('Entities'),
    card('entities', 'Sizes by type, for one replica',
      table([
        ['Type', one => one.type.replace(/#once$/, ' (idempotency keys)').replace(/#failed-timer$/, ' (failed timers)'), 'long'],
        ['Entities', one => number(one.count)],
        ['Size', one => bytes(one.bytes)],
      ], all.types, all.unknown ? `The sizes are not known: ${all.unknown}.` : 'This cluster stores no entities.')),
  ];
}
