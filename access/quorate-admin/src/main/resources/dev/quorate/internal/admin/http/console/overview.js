// The page of the whole cluster.
import {readHistory, readPlacement} from './api.js';
import {charts} from './charts.js';
import {card, element, figures, nodeLink, table, tinted} from './dom.js';
import {latestEvents} from './events.js';
import {NONE, bytes, duration, millis, number} from './format.js';
import {vshardMap} from './map.js';
import {decisionTable, groupTable, membership, nodeState, problemList} from './tables.js';

const share = (count, all) => tinted(count < all && 'bad', `${count} / ${all}`);

/** A value beside its limit; nodes report -1 for what they cannot measure. */
const outOf = (value, limit, format) =>
  (value >= 0 ? [format(value), limit > 0 && tinted('quiet', ` of ${format(limit)}`)] : NONE);

function nodeTable(cluster, history) {
  const latest = node => (history.unanswered.includes(node.id)
    ? null : history.nodes.get(node.id)?.findLast(one => one.time <= history.cluster.at(-1)?.time));
  const reported = cell => node => {
    const report = cluster.reports.get(node.id);
    return report ? cell(report, report.resources ?? {}) : NONE;
  };
  return card('nodes', 'Nodes', table([
    ['Node', node => nodeLink(node.id)],
    ['State', node => [nodeState(cluster, node), membership(node) !== 'active' && `, ${membership(node)}`]],
    ['Leads', node => node.leads],
    ['Replicas', node => node.groups],
    ['Writes/s', node => number(latest(node)?.writes)],
    ['Reads/s', node => number(latest(node)?.reads), 'wide'],
    ['Write p99', node => millis(latest(node)?.write_p99_micros), 'wide'],
    ['Disk free', reported((report, used) => outOf(report.disk_free_bytes, used.disk_bytes, bytes)), 'wide'],
    ['CPUs busy', reported((_, used) => outOf(used.cpu_percent / 100, used.processors, number)), 'wide'],
    ['Memory', reported((_, used) => outOf(used.resident_bytes, used.memory_bytes, bytes)), 'wide'],
    ['Up for', reported(report => duration(report.uptime_seconds)), 'wide'],
    ['Version', reported(report => report.build || NONE), 'wide'],
    ['Redis', node => node.client || NONE, 'wide'],
    ['Labels', node => Object.entries(node.labels ?? {}).map(pair => pair.join('=')).join(', ') || NONE, 'wide'],
  ], cluster.nodes));
}

const shortcuts = () => element('p', {id: 'shortcuts', class: 'full'},
  ['nodes', 'events', 'groups', 'decisions'].map(id => element('button', {'data-target': id}, `To the ${id}`)));

export async function overviewPage(cluster) {
  const [history, placement, events] = await Promise.all([readHistory(), readPlacement(cluster), latestEvents()]);
  const now = history.cluster.at(-1);
  const {groups} = placement;
  const sizes = groups.filter(one => one.id !== 0 && one.vshards !== 0).map(one => one.load?.stored_bytes ?? NaN);
  return [
    problemList(cluster),
    shortcuts(),
    figures([
      ['Nodes up', share(cluster.up.size, cluster.nodes.length)],
      ['Groups with leader', share(groups.filter(one => one.leader !== null).length, groups.length)],
      ['Data, one copy, up to 1 min old', bytes(sizes.reduce((sum, one) => sum + one, 0))],
      ['Cluster writes/s', number(now?.writes)],
      ['Cluster reads/s', number(now?.reads)],
      ['Cluster write p99', millis(now?.write_p99_micros)],
    ]),
    charts(history),
    nodeTable(cluster, history),
    events,
    vshardMap(placement),
    groupTable(cluster, groups),
    decisionTable(placement),
  ];
}
