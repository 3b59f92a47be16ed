// The page of the locks, elections and announcements of nodes and clients.
import {json} from './api.js';
import {card, heading, note, table, tinted} from './dom.js';
import {NONE, duration, number} from './format.js';

const counted = (title, shown, count) => `${title}: ${count > shown.length ? `the first ${number(shown.length)} of ` : ''}${number(count)}`;

const remaining = one => duration(one.remaining_millis / 1000);

/** A holder gives up when its session ends, also if group 0 cannot record that. */
function stateOf(claim, isConfirmed) {
  if (claim.remaining_millis === 0) {
    return tinted('bad', 'expired');
  }
  return isConfirmed ? tinted(claim.state === 'waits' && 'quiet', claim.state) : tinted('warn', `${claim.state}, unconfirmed`);
}

export async function locksPage({isConfirmed}) {
  const all = await json('v1/locks');
  return [
    heading('Locks'),
    card('claims', counted('Holders and waiters', all.claims, all.claim_count),
      table([
        ['Kind', one => one.kind],
        ['Name', one => one.name, 'long'],
        ['State', one => stateOf(one, isConfirmed)],
        ['Token', one => `${one.token}`],
        ['Owner', one => one.owner, 'long'],
        ['Session ends in', remaining],
        ['Value', one => one.value || NONE, 'long'],
      ], all.claims, 'There is no lock, candidate or announcement.'),
      note(`Sessions of clients: ${number(all.session_count)}`)),
    card('timed', counted('Timed locks', all.timed_locks, all.timed_lock_count),
      table([
        ['Name', one => one.name, 'long'],
        ['Token', one => `${one.token}`],
        ['User', one => one.user ?? NONE, 'long'],
        ['Holder', one => one.holder, 'long'],
        ['Ends in', remaining],
      ], all.timed_locks, 'No timed lock is held.')),
  ];
}
