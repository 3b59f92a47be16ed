// The console: chooses the page by the address, and refreshes it.
import {activityPage} from './console/activity.js';
import {entitiesPage} from './console/entities.js';
import {readCluster} from './console/api.js';
import {backupsPage} from './console/backups.js';
import {element, joined, update} from './console/dom.js';
import {eventsPage} from './console/events.js';
import {duration} from './console/format.js';
import {groupPage} from './console/group.js';
import {locksPage} from './console/locks.js';
import {nodePage} from './console/node.js';
import {overviewPage} from './console/overview.js';
import {rereadSlowLog, slowLogPage} from './console/slowlog.js';

const PERIOD_MS = 3000;
const STALE_MS = 2 * PERIOD_MS + 1000;
const PAGES = new Map([
  ['nodes', nodePage], ['groups', groupPage], ['activity', activityPage], ['entities', entitiesPage],
  ['locks', locksPage], ['events', eventsPage], ['slowlog', slowLogPage], ['backups', backupsPage]]);

const byId = id => document.getElementById(id);
const main = document.querySelector('main');
let timer;
let round = 0;
// what the page shows, when it has arrived, and why a later one has failed
const shown = {cluster: null, time: Date.now(), failure: null};

function showState(tint, text) {
  byId('state').className = `badge ${tint}`;
  byId('state').textContent = text;
}

function showCluster({status, problems, isConfirmed}) {
  if (problems === null || (problems.length === 0 && !isConfirmed)) {
    showState('warn', 'health unknown');
  } else if (problems.length === 0) {
    showState('good', 'healthy');
  } else {
    showState(problems.some(one => one.severity === 'critical') ? 'bad' : 'warn',
      problems.length === 1 ? '1 problem' : `${problems.length} problems`);
  }
  byId('cluster').textContent =
    `Cluster ${status.cluster_id.slice(0, 8)}, served by n${status.node_id}, version ${status.version}`;
}

function otherConsoles({status, nodes}) {
  const links = nodes.filter(one => one.id !== status.node_id && one.admin)
    .map(one => element('a', {href: `${location.protocol}//${one.admin.replace(/^\w+:\/\//, '')}/`}, `n${one.id}`));
  return links.length > 0 ? [' Try the console of ', ...joined(links), '.'] : [];
}

/** Runs every second, because a request to a node that hangs fails only much later. */
function showNotice() {
  const {cluster, time, failure} = shown;
  const isStale = Boolean(failure) || Date.now() - time > STALE_MS;
  const isUnconfirmed = cluster?.isConfirmed === false;
  main.classList.toggle('stale', isStale);
  byId('failure').hidden = !isStale && !isUnconfirmed;
  if (isStale) {
    showState('bad', 'no answer');
    const cause = failure?.status ? failure.message : 'The node does not answer';
    const age = cluster ? `This page is ${duration((Date.now() - time) / 1000)} old. ` : '';
    update(byId('failure'), [element('span', {}, age, cause.replace(/\.?$/, '.'), cluster && otherConsoles(cluster))]);
  } else if (isUnconfirmed) {
    update(byId('failure'), [element('span', {},
      `Unconfirmed: n${cluster.status.node_id} has no contact with a majority, and shows what it has last seen.`, otherConsoles(cluster))]);
  }
}

/** Rows move when others arrive, and a focused link must keep its target. */
function keepingFocus(change) {
  const link = document.activeElement.closest('td a');
  const identity = one => `${one.closest('section').id} ${one.closest('tr').cells[0].textContent} ${one.hash}`;
  const before = link && identity(link);
  change();
  if (link && (!link.isConnected || identity(link) !== before)) {
    link.blur();
    [...main.querySelectorAll('td a')].find(one => identity(one) === before)?.focus({preventScroll: true});
  }
}

function showPage(address, content) {
  if (main.dataset.page !== address) {
    main.dataset.page = address;
    main.replaceChildren();
    scrollTo(0, 0);
  }
  keepingFocus(() => update(main, content.flat().filter(Boolean)));
  for (const link of document.querySelectorAll('nav a')) {
    link.ariaCurrent = link.hash === address ? 'page' : null;
  }
}

async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  const address = location.hash || '#/';
  const [, name, id] = address.split('/');
  let cluster;
  let content;
  let failure;
  try {
    cluster = await readCluster();
    content = await (PAGES.get(name) ?? overviewPage)(cluster, Number(id));
  } catch (thrown) {
    failure = thrown;
  }
  if (own !== round) {
    return; // a later refresh has begun
  }
  shown.failure = failure;
  if (!failure) {
    Object.assign(shown, {cluster, time: Date.now()});
    showCluster(cluster);
    showPage(address, content);
  }
  showNotice();
  // a hidden tab causes no load
  timer = setTimeout(() => document.hidden || refresh(), PERIOD_MS);
}

function applyTheme() {
  byId('theme').value = localStorage.getItem('theme') ?? 'light dark';
  document.documentElement.style.colorScheme = byId('theme').value;
}

document.addEventListener('change', ({target}) => {
  if (target instanceof HTMLSelectElement) {
    localStorage.setItem(target.id, target.value);
    applyTheme();
    refresh();
  }
});
document.addEventListener('click', ({target}) => {
  const section = byId(target.dataset?.target ?? '');
  section?.scrollIntoView();
  section?.querySelector('a')?.focus({preventScroll: true});
});
document.addEventListener('submit', event => {
  event.preventDefault();
  rereadSlowLog(event.target.elements.token?.value);
  refresh();
});
document.addEventListener('visibilitychange', () => document.hidden || refresh());
addEventListener('hashchange', () => {
  rereadSlowLog();
  refresh();
});
applyTheme();
setInterval(showNotice, 1000);
refresh();
