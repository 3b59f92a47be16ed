// The page of one group.
import {json, readPlacement} from './api.js';
import {card, facts, figures, groupLink, halfCard, heading, nodeLink, note, table, tinted} from './dom.js';
import {NONE, bytes, millis, number, ranges} from './format.js';
import {vshardMap} from './map.js';
import {decisionTable, groupState, leaderOf, problemList} from './tables.js';

const BUSIEST_SHOWN = 5;

/** A replica as its own node reports it; only `node` and `trouble` if it does not. */
async function readReplica(cluster, group, node) {
  if (!cluster.up.has(node)) {
    return {node, trouble: 'the node is not reachable'};
  }
  try {
    const info = await json(`v1/cluster-info?node=${node}`);
    return {node, ...(info.groups.find(one => one.group === group) ?? {trouble: 'not created yet'})};
  } catch (failure) {
    return {node, trouble: failure.message};
  }
}

const replicaTable = replicas => card('replicas', 'Replicas', table([
  ['Node', one => nodeLink(one.node)],
  ['Role', one => (one.learners?.includes(one.node) ? 'learner' : one.role ?? NONE)],
  ['Term', one => number(one.term), 'wide'],
  ['Last entry', one => number(one.last_index), 'wide'],
  ['Committed', one => number(one.commit_index)],
  ['Applied', one => number(one.applied_index)],
  ['State', one => (one.trouble ? tinted('bad', one.trouble) : tinted('good', 'healthy'))],
], replicas));

function dataCards(group, placement) {
  const owned = placement.owners.flatMap((owner, vshard) => (owner === group.id ? [vshard] : []));
  const moving = side => ranges(placement.moves.filter(move => move[side] === group.id).map(move => move.vshard)) || NONE;
  const busiest = (placement.loads ?? []).filter(one => placement.owners[one.vshard] === group.id)
    .sort((a, b) => b.weight - a.weight).slice(0, BUSIEST_SHOWN);
  return [
    halfCard('details', 'Details', facts([
      ['vShards', owned.length > 0 ? `${owned.length}: ${ranges(owned)}` : NONE],
      ['Arriving', moving('to')],
      ['Leaving', moving('from')],
      ['Merging into', group.merging_into ? groupLink(group.merging_into) : NONE],
      ['Constraints', group.constraints ?? NONE],
      ['Bytes per second', bytes(group.load?.bytes)],
    ])),
    halfCard('busiest', 'Busiest vShards', table([
      ['vShard', one => one.vshard],
      ['Writes/s', one => number(one.writes)],
      ['Reads/s', one => number(one.reads)],
      ['Bytes/s', one => bytes(one.bytes)],
    ], busiest, placement.loads ? 'No requests in the last seconds.' : 'The load is not known yet.')),
    vshardMap(placement, group.id),
  ];
}

export async function groupPage(cluster, id) {
  const placement = await readPlacement(cluster);
  const group = placement.groups.find(one => one.id === id);
  if (!group) {
    return [card('missing', 'Group', note('The cluster has no such group.'))];
  }
  const nodes = [...new Set([...group.replicas, ...group.voters, ...group.learners])].sort((a, b) => a - b);
  const replicas = await Promise.all(nodes.map(node => readReplica(cluster, id, node)));
  return [
    heading(`Group ${id}`, id === 0 && ', metadata'),
    problemList(cluster, one => one.groups.includes(id)),
    figures([
      ['State', groupState(cluster, group)],
      ['Leader', leaderOf(group)],
      ['Size', bytes(group.load?.stored_bytes)],
      ['Writes/s', number(group.load?.writes)],
      ['Reads/s', number(group.load?.reads)],
      ['Latency, p95', millis(group.load?.p95_micros || null)],
    ]),
    replicaTable(replicas),
    id !== 0 && dataCards(group, placement),
    decisionTable(placement, one => one.groups.includes(id)),
  ];
}
