// The page of slow commands and handlers. Each read is a line in the audit log, so it reads only on request.
import {json} from './api.js';
import {card, element, groupLink, heading, lacking, nodeLink, note, table, tinted} from './dom.js';
import {NONE, millis, time} from './format.js';

const COMMANDS_SHOWN = 200;
const REFUSALS = [401, 403];

// only in memory, for as long as the page is open
let token = '';
let latest = null;

/** Lets the page read again; with an operator's token from now on, if one is given. */
export function rereadSlowLog(entered) {
  token = entered?.trim() || token;
  latest = null;
}

async function read(cluster) {
  const of = id => json(`v1/slowlog?node=${id}`, token);
  const self = cluster.status.node_id;
  let own;
  try {
    own = await of(self);
  } catch (failure) {
    return {failure};
  }
  const others = cluster.nodes.filter(one => one.id !== self && cluster.up.has(one.id));
  const logs = [own, ...await Promise.all(others.map(one => of(one.id).catch(() => null)))].filter(Boolean);
  const merged = kind => logs.flatMap(log => (log[kind] ?? []).map(one => ({...one, node: log.node})))
    .sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
  return {
    commands: merged('commands'),
    handlers: merged('handlers'),
    missing: cluster.nodes.map(one => one.id).filter(id => !logs.some(log => log.node === id)),
  };
}

const tokenForm = failure => card('login', 'The slow log has keys and values, so it needs the role operator',
  (token || !REFUSALS.includes(failure.status)) && note(tinted('bad', failure.status === 401 ? 'The token is not valid.' : failure.message)),
  element('form', {},
    element('label', {}, 'Token of a user, or from admin.token ', element('input', {type: 'password', name: 'token', autocomplete: 'off'})),
    element('button', {}, 'Show')));

const handlersSection = handlers => element('section', {id: 'handlers', class: 'full tall'},
  element('h2', {}, `Slow handlers of all nodes: ${handlers.length}`),
  table([
    ['Time', one => time(one.time), 'time'],
    ['Took', one => millis(one.duration_micros), 'time'],
    ['Waited', one => millis(one.wait_micros), 'wide'],
    ['Node', one => nodeLink(one.node)],
    ['Code', one => `${one.kind} ${one.type} ${one.message}`],
    ['Key', one => element('code', {}, one.key), 'long'],
    ['Trace', one => element('code', {}, one.trace_id), 'wide'],
  ], handlers.slice(0, COMMANDS_SHOWN), ''));

export async function slowLogPage(cluster) {
  latest ??= read(cluster);
  const {failure, commands, handlers, missing} = await latest;
  if (failure) {
    return [heading('Slow log'), tokenForm(failure)];
  }
  const count = commands.length > COMMANDS_SHOWN ? `the latest ${COMMANDS_SHOWN} of ${commands.length}` : commands.length;
  return [
    heading('Slow log'),
    handlers.length > 0 && handlersSection(handlers),
    element('section', {id: 'commands', class: 'full tall'},
      element('form', {class: 'title'}, element('h2', {}, `Slow commands of all nodes: ${count}`), element('button', {}, 'Refresh')),
      lacking(missing, nodeLink),
      table([
        ['Time', one => time(one.time), 'time'],
        ['Took', one => millis(one.duration_micros), 'time'],
        ['Waited', one => millis(one.wait_micros), 'wide'],
        ['Log', one => millis(one.log_micros), 'wide'],
        ['Apply', one => millis(one.apply_micros), 'wide'],
        ['Node', one => nodeLink(one.node)],
        ['Group', one => (one.group === null ? NONE : groupLink(one.group))],
        ['Client', one => one.client_name || one.client, 'wide'],
        ['Command', one => element('code', {}, one.arguments.join(' ')), 'long'],
      ], commands.slice(0, COMMANDS_SHOWN), 'No command has taken longer than redis.slowlog-threshold.')),
  ];
}
