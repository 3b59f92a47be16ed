// The console: chooses the page by the address, and refreshes it.
import {activityPage} from './console/activity.js';
import {entitiesPage} from './console/entities.js';
import {readCluster} from './console/api.js';
import {backupsPage} from './console/backups.js';
import {update} from './console/dom.js';
import {eventsPage} from './console/events.js';
import {groupPage} from './console/group.js';
import {locksPage} from './console/locks.js';
import {nodePage} from './console/node.js';
import {overviewPage} from './console/overview.js';
import {rereadSlowLog, slowLogPage} from './console/slowlog.js';

const PERIOD_MS = 3000;
const PAGES = new Map([
  ['nodes', nodePage], ['groups', groupPage], ['activity', activityPage], ['entities', entitiesPage],
  ['locks', locksPage], ['events', eventsPage], ['slowlog', slowLogPage], ['backups', backupsPage]]);

const byId = id => document.getElementById(id);
const main = document.querySelector('main');
let timer;
let round = 0;

function showState(tint, text) {
  byId('state').className = `badge ${tint}`;
  byId('state').textContent = text;
}

function showCluster({status, problems}) {
  if (problems === null) {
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

function showPage(address, content) {
  if (main.dataset.page !== address) {
    main.dataset.page = address;
    main.replaceChildren();
    scrollTo(0, 0);
  }
  update(main, content.flat().filter(Boolean));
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
  if (cluster) {
    showCluster(cluster);
  } else {
    showState('bad', 'no answer');
  }
  byId('failure').hidden = !failure;
  if (failure) {
    byId('failure').textContent = `This page could not be refreshed, and shows its last state: ${failure.message}`;
  } else {
    showPage(address, content);
  }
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
refresh();
