// The page of backups and the archive.
import {json} from './api.js';
import {card, element, facts, halfCard, heading, lacking, nodeLink, table, tinted} from './dom.js';
import {NONE, age, bytes, duration, interval, number, time} from './format.js';
import {problemList} from './tables.js';

const VSHARDS = 1024;

const command = text => ['none; start it with', element('p', {}, element('code', {}, text))];

function archiveFacts(all) {
  const writer = all.nodes.find(one => one.job.archive.directory);
  if (!writer) {
    return all.archive_directory
      ? [['Directory', all.archive_directory], ['Written by', tinted('bad', 'no node that has replied')]]
      : [['Directory', command('quorate backup DIR --continuous')]];
  }
  const {archive} = writer.job;
  return [
    ['Directory', archive.directory],
    ['Written by', nodeLink(writer.node)],
    ['Restorable until', archive.until ? time(archive.until) : 'the first backup is not complete'],
    ['Can be restored', (all.restorable ?? []).length === 0 ? NONE : all.restorable.map(one =>
      element('p', {}, `${time(one.from)} to ${one.until ? time(one.until) : 'the last segment'}`))],
    ['Lag', duration(archive.lag_seconds)],
    ['Written', bytes(archive.bytes)],
    ...(archive.problem ? [['Problem', tinted('bad', archive.problem)]] : []),
  ];
}

const jobState = job => (job.state === 'running'
  ? [element('progress', {max: VSHARDS, value: job.vshards}), ' running']
  : tinted(job.state === 'done' ? 'good' : 'bad', job.state));

function standbyFacts(standby) {
  return [
    ['Role', `${standby.role}, ${standby.stage}`],
    ...(standby.location ? [
      ['Follows', standby.location],
      ['Has all writes up to', standby.moment ? time(standby.moment)
        : [element('progress', {max: VSHARDS, value: standby.vshards}), ' loads its first backup']],
      ['Lag', duration(standby.lag_seconds)],
      ['Loaded by', nodeLink(standby.loader)],
    ] : []),
    ...(standby.problem ? [['Problem', tinted('bad', standby.problem)]] : []),
  ];
}

export async function backupsPage(cluster) {
  const [all, standby] = await Promise.all([json('v1/backups/cluster'), json('v1/standby')]);
  const problems = cluster.problems?.filter(one => /backup|archive|restore|standby|handed-over/.test(one.kind)) ?? [];
  return [
    heading('Backups'),
    problems.length > 0 && problemList({problems}),
    standby.role !== 'active' && card('standby', 'Standby', facts(standbyFacts(standby))),
    halfCard('schedule', 'Full backups', facts([
      ['Last complete', all.last_backup ? `${time(all.last_backup)}, ${age(all.last_backup)} ago` : 'none recorded'],
      ['Last verified', all.last_verified ? `${time(all.last_verified)}, ${age(all.last_verified)} ago` : 'none'],
      ['Schedule', all.schedule_interval ? `every ${interval(all.schedule_interval)}` : 'none'],
      ['Directory', all.schedule_directory || NONE],
    ])),
    halfCard('archive', 'Archive of changes', facts(archiveFacts(all))),
    card('jobs', 'Last job of each node',
      table([
        ['Node', one => nodeLink(one.node)],
        ['Job', one => one.job.kind],
        ['State', one => jobState(one.job)],
        ['Keys', one => number(one.job.keys), 'time'],
        ['Size', one => bytes(one.job.bytes), 'time'],
        ['Result', one => one.job.sentence || one.job.directory, 'long'],
      ], all.nodes.filter(one => one.job.kind !== 'none'), 'No node has run a backup or restore since its start.'),
      lacking(all.unanswered, nodeLink)),
  ];
}
