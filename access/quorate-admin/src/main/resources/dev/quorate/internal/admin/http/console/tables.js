// The lists that several pages show: problems, groups and decisions.
import {card, element, groupLink, joined, nodeLink, note, table, tinted} from './dom.js';
import {NONE, age, bytes, millis, number, ranges, time} from './format.js';

const DECISIONS_SHOWN = 20;
const PARTS_LINKED = 8;

/** Text in which parts between backticks are commands. */
export const withCode = text => text.split('`').map((part, i) => (i % 2 === 1 ? element('code', {}, part) : part));

const partLinks = ({groups, nodes}) => [...groups.map(groupLink), ...nodes.map(id => nodeLink(id))].slice(0, PARTS_LINKED);

/** Links to the nodes and groups in a subject such as `g1 g3`. */
export const subjectLinks = subject => [...subject.matchAll(/\b([ng])(\d+)\b/g)]
  .map(([, kind, id]) => (kind === 'n' ? nodeLink(id) : groupLink(id)));

/** The problems of the cluster, critical ones first; or only those that `concerns` selects. */
export function problemList({problems, isConfirmed}, concerns) {
  const list = items => element('section', {id: 'problems', class: 'full', 'aria-label': 'Problems'}, element('ul', {}, items));
  if (problems === null) {
    return list(element('li', {class: 'warn'}, 'The list of problems could not be read.'));
  }
  const shown = problems.filter(one => !concerns || concerns(one));
  if (shown.length === 0) {
    return !concerns && list(isConfirmed
      ? element('li', {class: 'good'}, 'No problems found.') : element('li', {class: 'warn'}, 'The problems are not known yet.'));
  }
  const critical = one => one.severity === 'critical';
  return list(shown.toSorted((a, b) => critical(b) - critical(a)).map(one =>
    element('li', {class: critical(one) ? 'bad' : 'warn'},
      element('b', {}, withCode(one.sentence)), ' ',
      tinted('quiet', joined([one.severity, one.since && `for ${age(one.since)}`, ...(concerns ? [] : partLinks(one))].filter(Boolean))),
      element('p', {}, withCode(one.remedy)))));
}

/** A node's state in the failure detector, in an operator's words. */
export function nodeState(cluster, node) {
  if (cluster.up.has(node.id)) {
    return node.reach === 'suspect' ? tinted('warn', 'suspect') : tinted('good', 'up');
  }
  return tinted('bad', {left: 'stopped', dead: 'down'}[node.reach] ?? 'no link');
}

/** A node's state in the topology; a drained node is active, but leads nothing. */
export const membership = node => (node.state === 'active' && node.labels?.leader === 'no' ? 'drained' : node.state);

export function groupState(cluster, group) {
  const up = group.replicas.filter(id => cluster.up.has(id)).length;
  const count = `${up} of ${group.replicas.length} up`;
  if (2 * up <= group.replicas.length) {
    return tinted('bad', count);
  }
  if (group.leader === null) {
    return tinted('bad', 'no leader');
  }
  if (up < group.replicas.length) {
    return tinted('warn', count);
  }
  if (cluster.problems?.some(one => one.groups.includes(group.id))) {
    return tinted('warn', 'has problems');
  }
  if (cluster.problems === null || !cluster.isConfirmed) {
    return tinted('warn', 'unconfirmed');
  }
  return group.changing ? 'changing' : tinted('good', 'healthy');
}

export const leaderOf = group => (group.leader === null ? tinted('bad', 'none') : nodeLink(group.leader));

function spareNote(groups) {
  const count = groups.filter(group => group.spare).length;
  return count > 0 && note(`The cluster is compact: ${count} further groups stay empty until it is spread.`);
}

export const groupTable = (cluster, groups) => card('groups', `Groups: ${groups.filter(group => !group.spare).length}`, table([
  ['Group', group => [groupLink(group.id), group.id === 0 && tinted('quiet wide', ' metadata')]],
  ['State', group => groupState(cluster, group)],
  ['Leader', leaderOf],
  ['Replicas', group => joined(group.replicas.map(id => nodeLink(id, !cluster.up.has(id) && 'down')), ' ')],
  ['vShards', group => number(group.vshards), 'wide'],
  ['Writes/s', group => number(group.load?.writes)],
  ['Reads/s', group => number(group.load?.reads), 'wide'],
  ['p95', group => millis(group.load?.p95_micros || null), 'wide'],
  ['Size', group => bytes(group.load?.stored_bytes), 'wide'],
], groups.filter(group => !group.spare)), spareNote(groups),
note('Rates of groups are rounded up for each vShard, so they are too high at low load.'));

/** The latest decisions that `accepts` selects, with their causes and the progress of moves. */
export function decisionTable({decisions, moves, groups}, accepts = () => true) {
  const moving = new Set(moves.map(move => move.vshard));
  const progress = one => one.vshards.length > 0 && [
    element('progress', {max: one.vshards.length, value: one.arrived}),
    ` ${one.arrived} of ${one.vshards.length}`,
    one.arrived < one.vshards.length && one.vshards.some(vshard => moving.has(vshard)) && ', moving'];
  // the preferred leader takes a group back without a decision
  const leaderNow = one => {
    const leader = one.cause.startsWith('leadership was transferred') && groups.find(group => group.id === one.groups[0])?.leader;
    return Number.isInteger(leader) && leader !== one.nodes[0] && ['; now ', nodeLink(leader), ' leads'];
  };
  return card('decisions', 'Moves and other decisions', table([
    ['Time', one => time(one.time), 'time'],
    ['Groups', one => (one.groups.length > 0 ? joined(one.groups.map(groupLink), one.vshards.length > 0 ? ' → ' : ', ') : NONE)],
    ['vShards', one => ranges(one.vshards) || null],
    ['Arrived', progress],
    ['Cause', one => [one.cause, leaderNow(one)], 'long'],
  ], decisions.filter(accepts).slice(-DECISIONS_SHOWN).reverse(), 'None yet.'));
}
