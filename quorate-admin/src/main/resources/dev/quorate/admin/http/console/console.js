// The console of a node. It reads the JSON documents and the metrics of the node that serves it,
// and keeps the figures of the last minutes itself. Text from the cluster is only ever set as text.
'use strict';

const PERIOD_MS = 2000;
const SAMPLES_MAX = 300;
const SAMPLES_SHOWN_MIN = 30;
const SLOTS_PER_VSHARD = 16;
const VSHARDS = 1024;
// latencies cover the last samples together, because a single one may have few requests
const LATENCY_SAMPLES = 5;
const CERTIFICATE_DAYS_MIN = 3;
const DECISIONS_SHOWN = 12;

const byId = id => document.getElementById(id);
const samples = [];
let groups = new Map();
let vshards = [];
let loads = new Map();
let chosen = -1;

function element(name, text, ...classes) {
  const made = document.createElement(name);
  made.append(text ?? '');
  made.classList.add(...classes.filter(Boolean));
  return made;
}

// ---- reading --------------------------------------------------------------------------------

async function read(path) {
  const answer = await fetch(path, {cache: 'no-store', signal: AbortSignal.timeout(10_000)});
  if (!answer.ok) {
    throw new Error(`${path} answered with status ${answer.status}`);
  }
  return answer;
}

const json = async path => (await read(path)).json();

/** Metrics by name with labels, such as `quorate_replicas{role="leader"}`. */
function metrics(text) {
  const values = new Map();
  for (const line of text.split('\n')) {
    const end = line.lastIndexOf(' ');
    if (end > 0 && !line.startsWith('#')) {
      values.set(line.slice(0, end), Number(line.slice(end + 1)));
    }
  }
  return values;
}

function sample(values) {
  const durations = type => {
    const prefix = `quorate_request_duration_seconds_bucket{type="${type}",le="`;
    return [...values]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, count]) => ({bound: parseFloat(name.slice(prefix.length)) || Infinity, count}));
  };
  return {at: performance.now(), write: durations('write'), read: durations('read')};
}

const total = buckets => buckets.at(-1)?.count ?? 0;

/** Requests per second between two samples. */
function rate(type, before, after) {
  const count = total(after[type]) - total(before[type]);
  return Math.max(0, count * 1000 / (after.at - before.at));
}

/** A quantile in milliseconds of the requests between two samples; null without requests. */
function quantile(share, type, before, after) {
  const counts = after[type].map((bucket, i) => bucket.count - (before[type][i]?.count ?? 0));
  const wanted = share * (counts.at(-1) ?? 0);
  const i = counts.findIndex(count => count >= wanted);
  if (!(wanted > 0) || i < 0) {
    return null;
  }
  const low = i === 0 ? 0 : after[type][i - 1].bound;
  const high = after[type][i].bound;
  const below = i === 0 ? 0 : counts[i - 1];
  return 1000 * (high === Infinity ? low : low + (high - low) * (wanted - below) / (counts[i] - below));
}

// ---- showing --------------------------------------------------------------------------------

const number = value => value.toLocaleString('en', {maximumFractionDigits: value < 10 ? 1 : 0});

function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${number(value / 1024 ** power)} ${units[power]}`;
}

function duration(seconds) {
  const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']].find(([s]) => seconds >= s) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** @param columns pairs of a title and a function that makes a cell's text or element of a row */
function table(id, columns, rows) {
  const line = (kind, cells) => {
    const row = element('tr');
    row.append(...cells.map((cell, i) => element(kind, cell, columns[i][2])));
    return row;
  };
  const head = element('thead', line('th', columns.map(([title]) => title)));
  const body = element('tbody');
  body.append(...rows.map(row => line('td', columns.map(([, cell]) => cell(row)))));
  byId(id).replaceChildren(head, body);
}

function problems(status, info, values) {
  const found = new Set();
  if (status.cause) {
    found.add(`${status.ready ? 'Degraded' : 'Not ready'}: ${status.cause}`);
  }
  for (const part of info.subsystems.filter(one => one.trouble)) {
    found.add(`Subsystem ${part.name}: ${part.trouble}`);
  }
  for (const group of info.groups.filter(one => one.trouble)) {
    found.add(`Group ${group.group} on this node: ${group.trouble}`);
  }
  for (const node of status.nodes.filter(one => one.id !== status.node_id)) {
    if (!node.link_up || ['suspect', 'dead', 'left'].includes(node.reach)) {
      found.add(`Node ${node.id}: ${node.reach ?? 'unknown'}, link ${node.link_up ? 'up' : 'down'}`);
    }
  }
  const end = values.get('quorate_certificate_expiration_timestamp_seconds');
  const days = (end - Date.now() / 1000) / 86400;
  if (days < CERTIFICATE_DAYS_MIN) {
    found.add(days > 0 ? `The certificate expires in ${number(days)} days.` : 'The certificate has expired.');
  }
  return [...found];
}

function showHealth(status, found) {
  const state = byId('state');
  const colour = !status.ready ? 'bad' : found.length > 0 ? 'warn' : 'good';
  state.className = `badge ${colour}`;
  state.textContent = status.ready ? status.lifecycle : 'not ready';
  const texts = found.length > 0 ? found : ['All nodes are reachable, and all groups have a leader.'];
  byId('problems').replaceChildren(...texts.map(text => element('li', text, colour)));
}

function showFigures(status, values) {
  const now = samples.at(-1);
  const before = samples.at(-2);
  const since = samples.at(-1 - LATENCY_SAMPLES) ?? samples[0];
  const slow = quantile(0.99, 'write', since, now);
  const alive = status.nodes.filter(node => node.link_up).length;
  const led = status.groups.filter(group => group.leader !== null).length;
  const figures = [
    ['Nodes reachable', `${alive} / ${status.nodes.length}`],
    ['Groups with leader', `${led} / ${status.groups.length}`],
    ['Writes per second', before ? number(rate('write', before, now)) : '–'],
    ['Write latency, p99', slow === null ? '–' : `${number(slow)} ms`],
    ['Disk free', bytes(values.get('quorate_disk_free_bytes') ?? 0)],
    ['Up for', duration(status.uptime_seconds)],
  ];
  byId('figures').replaceChildren(...figures.map(([name, value]) => {
    const figure = element('div');
    figure.append(element('dt', name), element('dd', value));
    return figure;
  }));
}

// red is reserved for problems
const COLOURS = ['#4c7fd9', '#e39a3b', '#2fa38a', '#9a70d6', '#c7b23c', '#d078ae', '#7a9a45', '#55b3d6'];

/** A colour for each leader or group, for both themes. */
const colour = id => COLOURS[id - 1] ?? `hsl(${(40 + id * 137.5) % 300 + 30} 50% ${[52, 64, 42][id % 3]}%)`;

// from little to much load; the first is for nodes that do not know it
const LOAD_COLOURS = ['#8a8f98', '#8fb8e8', '#5f93d6', '#3b6fbd', '#244a8f'];
const LOAD_STEPS = LOAD_COLOURS.length - 1;

const requests = one => (one ? one.writes + one.reads : 0);

/** The colour of a group's load, relative to the busiest group; 0 if it is not known. */
const loadStep = (one, busiest) =>
  (one ? Math.max(1, Math.ceil(LOAD_STEPS * requests(one) / busiest)) : 0);

function showMap() {
  const map = byId('map');
  if (map.childElementCount === 0) {
    map.append(...Array.from({length: VSHARDS}, () => element('i')));
  }
  const colouring = byId('colouring').value;
  const busiest = Math.max(1, ...[...loads.values()].map(requests));
  const key = {
    leader: group => group?.leader,
    group: group => group?.id,
    load: group => loadStep(loads.get(group?.id), busiest),
  }[colouring];
  const shade = colouring === 'load' ? step => LOAD_COLOURS[step] : colour;
  const selected = vshards[chosen];
  map.classList.toggle('choosing', selected !== undefined);
  const shares = new Map();
  vshards.forEach((id, i) => {
    const group = groups.get(id);
    const cell = map.children[i];
    const value = key(group) ?? null;
    const leaderless = (group?.leader ?? null) === null;
    cell.classList.toggle('leaderless', leaderless);
    cell.classList.toggle('same', id === selected);
    cell.style.backgroundColor = leaderless ? '' : shade(value);
    shares.set(leaderless ? null : value, (shares.get(leaderless ? null : value) ?? 0) + 1);
  });
  const name = {
    leader: id => `node ${id}`,
    group: id => `group ${id}`,
    load: step => (step === 0 ? 'load unknown here' : `up to ${number(busiest * step / LOAD_STEPS)} requests/s in the group`),
  }[colouring];
  byId('legend').replaceChildren(...[...shares].sort(([a], [b]) => (a ?? -1) - (b ?? -1)).map(([id, count]) => {
    const entry = element('span');
    const patch = element('i');
    patch.style.backgroundColor = id === null ? 'var(--bad)' : shade(id);
    entry.append(patch, id === null ? `no leader: ${count}` : `${name(id)}: ${count}`);
    return entry;
  }));
  showChosen();
}

function showChosen() {
  const group = groups.get(vshards[chosen]);
  byId('chosen').textContent = group === undefined
    ? 'Choose a vShard to see its group.'
    : `vShard ${chosen}: slots ${chosen * SLOTS_PER_VSHARD} to ${(chosen + 1) * SLOTS_PER_VSHARD - 1}, `
      + `group ${group.id}, ${group.leader === null ? 'no leader' : `leader node ${group.leader}`}, `
      + `replicas on nodes ${group.replicas.join(', ')}`;
}

// ---- charts ---------------------------------------------------------------------------------

const WIDTH = 600;
const HEIGHT = 130;

function path(shape, kind) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', 'path');
  made.setAttribute('d', shape);
  made.setAttribute('class', kind);
  return made;
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return [1, 2, 5, 10].map(step => step * power).find(step => step >= value);
}

/** @param lines two lines: name and values, one for each sample; null leaves a gap */
function chart(id, lines) {
  const top = ceiling(Math.max(...lines.flatMap(([, values]) => values.map(value => value ?? 0))));
  const shown = Math.max(SAMPLES_SHOWN_MIN, lines[0][1].length);
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  svg.setAttribute('viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
  svg.setAttribute('preserveAspectRatio', 'none');
  svg.setAttribute('aria-hidden', 'true');
  svg.append(path(`M0 1H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT - 1}H${WIDTH}`, 'grid'));
  const legend = element('p');
  lines.forEach(([name, values], line) => {
    const kind = line === 0 ? 'first' : 'second';
    let shape = '';
    let pen = 'M';
    values.forEach((value, i) => {
      if (value === null) {
        pen = 'M';
        return;
      }
      const x = WIDTH - (values.length - 1 - i) * WIDTH / (shown - 1);
      const y = HEIGHT - 1 - value / top * (HEIGHT - 2);
      shape += `${pen}${x.toFixed(1)} ${y.toFixed(1)}`;
      pen = 'L';
    });
    svg.append(path(shape, kind));
    const last = values.at(-1) ?? null;
    const entry = element('span', `${name} `);
    entry.append(element('b', last === null ? '–' : number(last), kind));
    legend.append(entry);
  });
  legend.append(element('span', `last ${duration(shown * PERIOD_MS / 1000)}, top line ${number(top)}`));
  byId(id).replaceChildren(svg, legend);
}

function showCharts() {
  const from = i => samples[Math.max(0, i - LATENCY_SAMPLES)];
  const rates = type => samples.slice(1).map((one, i) => rate(type, samples[i], one));
  const slow = type => samples.slice(1).map((one, i) => quantile(0.99, type, from(i + 1), one));
  chart('throughput', [['writes', rates('write')], ['reads', rates('read')]]);
  chart('latency', [['writes, p99', slow('write')], ['reads, p99', slow('read')]]);
}

// ---- tables ---------------------------------------------------------------------------------

/** A link to another node's console, or nothing if its address is not one. */
function consoleOf(node, self) {
  if (node.id === self || /^(0\.0\.0\.0|\[::\])/.test(node.admin) || !/^(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d+$/.test(node.admin)) {
    return node.id === self ? 'this node' : '';
  }
  const link = element('a', node.admin);
  link.href = `http://${node.admin}/`;
  return link;
}

/** One number of a group's load; only the leader of group 0 knows the loads. */
function load(group, text) {
  const known = loads.get(group.id);
  return known ? text(known) : '–';
}

/** Moves in progress with their share that has arrived, and the latest decisions with their causes. */
function showDecisions(decisions, moves) {
  const moving = new Set(moves.map(move => move.vshard));
  const progress = one => {
    if (one.vshards.length === 0) {
      return '';
    }
    const bar = element('progress');
    bar.max = one.vshards.length;
    bar.value = one.arrived;
    const cell = element('span', bar);
    const active = one.vshards.some(vshard => moving.has(vshard));
    cell.append(` ${one.arrived} of ${one.vshards.length} vShards${active ? ', moving' : ''}`);
    return cell;
  };
  table('decisions', [
    ['Time', one => new Date(one.time).toLocaleString(), 'wide'],
    ['Groups', one => one.groups.join(' → ')],
    ['Cause', one => one.cause],
    ['Progress', progress],
  ], decisions.slice(-DECISIONS_SHOWN).reverse());
}

function showTables(status, nodes) {
  table('nodes', [
    ['Node', node => node.id],
    ['State', node => node.state],
    ['Reach', node => element('span', node.reach, {alive: 'good', dead: 'bad', suspect: 'warn'}[node.reach])],
    ['Leads', node => node.leads],
    ['Replicas', node => node.groups],
    ['Redis', node => node.client, 'wide'],
    ['Links', node => node.links, 'wide'],
    ['Console', node => consoleOf(node, status.node_id), 'wide'],
  ], nodes.nodes);
  table('groups', [
    ['Group', group => (group.id === 0 ? '0 (metadata)' : group.id)],
    ['Leader', group => (group.leader === null ? element('span', 'none', 'bad') : `node ${group.leader}`)],
    ['Term', group => group.term],
    ['Replicas', group => group.replicas.join(', ')],
    ['Writes/s', group => load(group, one => number(one.writes)), 'wide'],
    ['Reads/s', group => load(group, one => number(one.reads)), 'wide'],
    ['p95', group => load(group, one => `${(one.p95_micros / 1000).toFixed(1)} ms`), 'wide'],
    ['Log here', group => number(group.last_index - group.first_index + (group.last_index > 0 ? 1 : 0)), 'wide'],
  ], status.groups);
  table('links', [
    ['To node', link => link.peer],
    ['State', link => element('span', link.up ? 'up' : link.reach, link.up ? 'good' : 'bad')],
    ['Round trip', link => `${(link.rtt_micros / 1000).toFixed(2)} ms`],
    ['Sent', link => bytes(link.bytes_out)],
    ['Received', link => bytes(link.bytes_in)],
    ['Lost', link => link.losses, 'wide'],
  ], status.links);
}

// ---- refresh --------------------------------------------------------------------------------

async function refresh() {
  try {
    const [status, info, nodes, shards, data, placement, text] = await Promise.all([
      json('v1/status'), json('v1/cluster-info'), json('v1/nodes'), json('v1/vshards'),
      json('v1/groups'), json('v1/placement/decisions'),
      read('metrics').then(answer => answer.text())]);
    const values = metrics(text);
    samples.push(sample(values));
    samples.splice(0, samples.length - SAMPLES_MAX);
    groups = new Map(status.groups.map(group => [group.id, group]));
    vshards = shards.groups;
    loads = new Map(data.groups.filter(group => group.load).map(group => [group.id, group.load]));
    byId('cluster').textContent =
      `cluster ${status.cluster_id.slice(0, 8)}, seen by node ${status.node_id}, version ${status.version}`;
    showHealth(status, problems(status, info, values));
    showFigures(status, values);
    showMap();
    showCharts();
    showTables(status, nodes);
    showDecisions(placement.decisions, data.moves);
  } catch (failure) {
    byId('state').className = 'badge bad';
    byId('state').textContent = 'no answer';
    byId('problems').replaceChildren(
      element('li', `This node does not answer; the page shows its last state. (${failure.message})`, 'bad'));
  }
  setTimeout(refresh, PERIOD_MS);
}

function remember(id, apply) {
  const choice = byId(id);
  const before = localStorage.getItem(id);
  if ([...choice.options].some(option => option.value === before)) {
    choice.value = before;
  }
  apply(choice.value);
  choice.addEventListener('change', () => {
    localStorage.setItem(id, choice.value);
    apply(choice.value);
  });
}

remember('theme', value => { document.documentElement.style.colorScheme = value; });
remember('colouring', () => { if (vshards.length > 0) showMap(); });
byId('map').addEventListener('click', event => {
  const cell = [...byId('map').children].indexOf(event.target);
  chosen = cell === chosen ? -1 : cell;
  showMap();
});
refresh();
