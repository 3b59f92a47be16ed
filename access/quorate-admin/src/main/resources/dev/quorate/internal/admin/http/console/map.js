// The 1,024 vShards as coloured squares.
import {choice, chosen, element} from './dom.js';
import {number} from './format.js';

const SLOTS_PER_VSHARD = 16;
const COLOURINGS = [['leader', 'leader'], ['group', 'group'], ['load', 'load']];
// red is reserved for problems
const COLOURS = ['#4c7fd9', '#e39a3b', '#2fa38a', '#9a70d6', '#c7b23c', '#d078ae', '#7a9a45', '#55b3d6'];
// from no load to the highest
const LOAD_COLOURS = ['#8a8f98', '#8fb8e8', '#5f93d6', '#3b6fbd', '#244a8f'];
const LOAD_STEPS = LOAD_COLOURS.length - 1;

const colour = id => COLOURS[id - 1] ?? `hsl(${(40 + id * 137.5) % 300 + 30} 50% ${[52, 64, 42][id % 3]}%)`;

/** How vShards are put into classes, and the colour and name of each class. */
function colouring(loads) {
  const requests = new Map((loads ?? []).map(one => [one.vshard, one.writes + one.reads]));
  const busiest = Math.max(1, ...requests.values());
  const idle = loads ? 'idle' : 'load not known yet';
  return {
    leader: {key: group => group.leader, colour, name: id => `n${id}`},
    group: {key: group => group.id, colour, name: id => `g${id}`},
    load: {
      key: (_, vshard) => Math.ceil(LOAD_STEPS * (requests.get(vshard) ?? 0) / busiest),
      colour: step => LOAD_COLOURS[step],
      name: step => (step === 0 ? idle : `up to ${number(busiest * step / LOAD_STEPS)} requests/s`),
    },
  }[chosen('colouring', COLOURINGS)];
}

/** @param only the id of a group to highlight */
export function vshardMap(placement, only) {
  const groups = new Map(placement.groups.map(one => [one.id, one]));
  const classes = colouring(placement.loads);
  const counts = new Map();
  const cells = placement.owners.map((id, vshard) => {
    const group = groups.get(id);
    const key = group?.leader ? classes.key(group, vshard) : -1;
    const faded = only !== undefined && id !== only;
    if (!faded) {
      counts.set(key, (counts.get(key) ?? 0) + 1);
    }
    return element('a', {
      href: `#/groups/${id}`,
      tabindex: -1,
      title: `vShard ${vshard}: slots ${vshard * SLOTS_PER_VSHARD} to ${(vshard + 1) * SLOTS_PER_VSHARD - 1}, g${id}`,
      class: faded ? 'faded' : key < 0 && 'leaderless',
      style: !faded && key >= 0 && `background-color: ${classes.colour(key)}`,
    });
  });
  const legend = [...counts].sort(([a], [b]) => a - b).map(([key, count]) => element('span', {},
    element('i', {style: `background-color: ${key < 0 ? 'var(--bad)' : classes.colour(key)}`}),
    `${key < 0 ? 'no leader' : classes.name(key)}: ${count}`));
  return element('section', {id: 'shards', class: 'full'},
    element('div', {class: 'title'}, element('h2', {}, 'vShards'), choice('colouring', 'Colour by', COLOURINGS)),
    element('div', {id: 'map', role: 'img', 'aria-label': '1,024 vShards; the table of groups has the same facts'}, cells),
    element('p', {id: 'legend'}, legend));
}
