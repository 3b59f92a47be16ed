// The page of the whole cluster.
import {readHistory, readPlacement} from './api.js';
import {charts} from './charts.js';
import {card, figures, nodeLink, table, tinted} from './dom.js';
import {NONE, bytes, millis, number} from './format.js';
import {vshardMap} from './map.js';
import {decisionTable, groupTable, nodeState, problemList} from './tables.js';

const share = (count, all) => tinted(count < all && 'bad', `${count} / ${all}`);

function nodeTable(cluster, history) {
  const latest = node => (history.unanswered.includes(node.id)
    ? null : history.nodes.get(node.id)?.findLast(one => one.time <= history.cluster.at(-1)?.time));
  return card('nodes', 'Nodes', table([
    ['Node', node => nodeLink(node.id)],
    ['State', node => [nodeState(cluster, node), node.state !== 'active' && `, ${node.state}`]],
    ['Leads', node => node.leads],
    ['Replicas', node => node.groups],
    ['Writes/s', node => number(latest(node)?.writes)],
    ['Reads/s', node => number(latest(node)?.reads), 'wide'],
    ['Write p99', node => millis(latest(node)?.write_p99_micros), 'wide'],
    ['Redis', node => node.client || NONE, 'wide'],
    ['Labels', node => Object.entries(node.labels ?? {}).map(pair => pair.join('=')).join(', ') || NONE, 'wide'],
  ], cluster.nodes));
}

export async function overviewPage(cluster) {
  const [history, placement] = await Promise.all([readHistory(), readPlacement(cluster)]);
  const now = history.cluster.at(-1);
  const {groups} = placement;
  const sizes = groups.filter(one => one.id !== 0).map(one => one.load?.stored_bytes ?? NaN);
  return [
    problemList(cluster),
    figures([
      ['Nodes up', share(cluster.up.size, cluster.nodes.length)],
      ['Groups with leader', share(groups.filter(one => one.leader !== null).length, groups.length)],
      ['Data, one copy', bytes(sizes.reduce((sum, one) => sum + one, 0))],
      ['Cluster writes/s', number(now?.writes)],
      ['Cluster reads/s', number(now?.reads)],
      ['Cluster write p99', millis(now?.write_p99_micros)],
    ]),
    charts(history),
    nodeTable(cluster, history),
    vshardMap(placement),
    groupTable(cluster, groups),
    decisionTable(placement),
  ];
}
