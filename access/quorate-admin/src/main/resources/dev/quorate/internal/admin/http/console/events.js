// The list of events: elections, changes of nodes, and problems that came and went.
import {json} from './api.js';
import {card, element, heading, joined, lacking, nodeLink, note, table, tinted} from './dom.js';
import {time} from './format.js';
import {subjectLinks, withCode} from './tables.js';

const LATEST = 10;
const ALL = 1000;
const TINTS = new Map([
  ['node-down', 'bad'], ['udp-blocked', 'bad'], ['problem-began', 'warn'], ['problem-changed', 'warn'],
  ['node-up', 'good'], ['problem-ended', 'good']]);

const eventTable = ({events, unanswered}) => [
  table([
    ['Time', one => time(one.time), 'time'],
    ['Event', one => tinted(TINTS.get(one.kind), one.kind.replace('-', ' ')), 'time'],
    ['Concerns', one => joined(subjectLinks(one.subject), ' ')],
    ['Seen by', one => joined(one.seen_by.map(id => nodeLink(id)), ' ')],
    ['Details', one => withCode(one.sentence), 'long'],
  ], events.toReversed(), 'None yet.'),
  lacking(unanswered, nodeLink)];

/** The card of the overview. */
export const latestEvents = async () => card('events', 'Latest events',
  eventTable(await json(`v1/events?limit=${LATEST}`)), note(element('a', {href: '#/events'}, 'All events')));

export const eventsPage = async () => [
  heading('Events'),
  card('events', 'Newest first', eventTable(await json(`v1/events?limit=${ALL}`)))];
