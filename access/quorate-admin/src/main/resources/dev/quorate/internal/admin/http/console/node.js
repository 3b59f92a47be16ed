// The page of one node.
import {json, metrics, readHistory, readPlacement} from './api.js';
import {charts} from './charts.js';
import {card, facts, figures, halfCard, heading, nodeLink, note, table, tinted} from './dom.js';
import {NONE, bytes, duration, millis, time} from './format.js';
import {decisionTable, groupTable, membership, nodeState, problemList} from './tables.js';

/** What only the node itself can report. */
async function readNode(id) {
  const [status, info, values, security] = await Promise.all([
    json(`v1/status?node=${id}`), json(`v1/cluster-info?node=${id}`), metrics(id),
    json(`v1/security?node=${id}`).catch(() => null)]); // a node without links has no certificate
  return {status, info, values, security};
}

function details(node, own) {
  const troubles = own?.info.subsystems.filter(one => one.trouble) ?? [];
  return halfCard('details', 'Details', facts([
    ['Membership', membership(node)],
    ['Labels', Object.entries(node.labels ?? {}).map(pair => pair.join('=')).join(', ') || NONE],
    ['Redis', node.client || NONE],
    ['Links', node.links || NONE],
    ['Admin', node.admin || NONE],
    ...(own ? [
      ['Process', own.status.cause ? tinted('warn', own.status.cause) : own.status.lifecycle],
      ['Version', own.status.version],
      ['Link certificate ends', time(own.security?.certificate.not_after)],
    ] : []),
    ...troubles.map(one => [one.name, tinted('bad', one.trouble)]),
  ]));
}

const linkTable = links => table([
  ['To', link => nodeLink(link.peer)],
  ['State', link => (link.up ? tinted('good', 'up') : tinted('bad', link.reach))],
  ['Round trip', link => millis(link.up ? link.rtt_micros : null)],
  ['Sent', link => bytes(link.bytes_out)],
  ['Received', link => bytes(link.bytes_in)],
  ['Times lost', link => link.losses, 'wide'],
], links);

export async function nodePage(cluster, id) {
  const node = cluster.nodes.find(one => one.id === id);
  if (!node) {
    return [card('missing', 'Node', note('The cluster has no such node.'))];
  }
  let failure = 'The node is not reachable.';
  const [history, placement, own] = await Promise.all([readHistory(), readPlacement(cluster),
    cluster.up.has(id) ? readNode(id).catch(error => { failure = error.message; }) : null]);
  const used = own && [...own.values].filter(([name]) => name.startsWith('quorate_disk_used_bytes'));
  return [
    heading(`Node ${id}`),
    problemList(cluster, one => one.nodes.includes(id)),
    figures([
      ['State', nodeState(cluster, node)],
      ['Up for', own ? duration(own.status.uptime_seconds) : NONE],
      ['Groups led', node.leads],
      ['Replicas', node.groups],
      ['Disk used', bytes(used?.reduce((sum, [, one]) => sum + one, 0))],
      ['Disk free', bytes(own?.values.get('quorate_disk_free_bytes'))],
    ]),
    charts(history, id),
    details(node, own),
    halfCard('links', 'Links', own ? linkTable(own.status.links) : note(failure)),
    groupTable(cluster, placement.groups.filter(group => group.replicas.includes(id))),
    decisionTable(placement, one => one.nodes.includes(id)),
  ];
}
