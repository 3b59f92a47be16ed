// The page of running transactions and queries.
import {json} from './api.js';
import {card, element, groupLink, heading, joined, lacking, nodeLink, note, table, tinted} from './dom.js';
import {NONE, millis, number} from './format.js';

const forHowLong = one => millis(one.millis * 1000);

/** The lists have only the oldest entries of each group. */
const counted = (title, shown, count) => `${title}: ${count > shown.length ? `the oldest ${shown.length} of ` : ''}${number(count)}`;

const oldestFirst = rows => rows.toSorted((a, b) => b.millis - a.millis);

export async function activityPage() {
  const [locks, running] = await Promise.all([json('v1/transactions'), json('v1/queries')]);
  const unlessUnknown = (list, sentence) => (list.unanswered.length > 0 ? 'Not known: some replies are missing.' : sentence);
  const lackingGroups = () => lacking(locks.unanswered, groupLink);
  return [
    heading('Transactions and queries'),
    card('holders', counted('Locks of transactions', locks.holders, locks.holder_count),
      locks.problems.map(one => note(tinted('bad', one))),
      table([
        ['Transaction', one => element('code', {}, one.transaction)],
        ['State', one => tinted(one.state === 'in doubt' && 'bad', one.state)],
        ['For', forHowLong],
        ['Group', one => groupLink(one.group)],
        ['Home', one => (one.home === null ? NONE : groupLink(one.home))],
        ['Coordinator', one => nodeLink(one.coordinator)],
        ['Slots', one => one.slots, 'long'],
      ], oldestFirst(locks.holders), unlessUnknown(locks, 'No transaction holds a lock.')),
      lackingGroups()),
    card('waiters', counted('Requests that wait for locks', locks.waiters, locks.waiter_count), table([
      ['Kind', one => one.kind],
      ['Transaction', one => element('code', {}, one.transaction ?? NONE)],
      ['For', forHowLong],
      ['Group', one => groupLink(one.group)],
      ['Slots', one => one.slots, 'long'],
    ], oldestFirst(locks.waiters), unlessUnknown(locks, 'No request waits.')), lackingGroups()),
    card('commits', counted('Unfinished commits', locks.open_commits, locks.open_commit_count), table([
      ['Transaction', one => element('code', {}, one.transaction)],
      ['For', forHowLong],
      ['Home', one => groupLink(one.home)],
      ['Not confirmed by', one => joined(one.unfinished.map(groupLink)), 'long'],
    ], oldestFirst(locks.open_commits), unlessUnknown(locks, 'All commits have reached their groups.')), lackingGroups()),
    card('queries', `Queries: ${running.queries.length}`,
      table([
        ['Id', one => element('code', {}, one.id)],
        ['For', forHowLong],
        ['Coordinator', one => nodeLink(one.coordinator)],
        ['vShards', one => number(one.vshards)],
        ['Name', one => one.name, 'long'],
      ], running.queries, unlessUnknown(running, 'No query is running.')),
      lacking(running.unanswered, nodeLink)),
  ];
}
