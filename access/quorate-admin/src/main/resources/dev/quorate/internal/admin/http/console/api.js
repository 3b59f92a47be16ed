// Reads the documents of the admin interface. The node that serves the page asks the others.

const HOUR_SECONDS = 3600;
// the last steps are fetched again, because a node may have reported late
const OVERLAP_SECONDS = 20;

const history = {cluster: [], nodes: new Map(), unanswered: [], stepSeconds: 5};

// the last token that was entered and accepted; with it, all pages show keys and error texts
let accepted = '';

/** @param token instead of the browser's credential */
async function read(path, token = accepted) {
  if (!/^[!-~]*$/.test(token)) {
    throw Object.assign(new Error('a token has only ASCII characters'), {status: 401});
  }
  const headers = {'X-Requested-With': 'console', ...(token && {Authorization: `Bearer ${token}`})};
  const answer = await fetch(path, {cache: 'no-store', headers, signal: AbortSignal.timeout(15_000)});
  if (answer.ok) {
    accepted = token || accepted;
  } else {
    accepted = answer.status === 401 && token === accepted ? '' : accepted;
    const reason = await answer.json().then(body => body.error, () => null);
    throw Object.assign(new Error(reason ?? `${path} has status ${answer.status}`), {status: answer.status});
  }
  return answer;
}

export const json = async (path, token) => (await read(path, token)).json();

/** A node's metrics by name with labels, such as `quorate_replicas{role="leader"}`. */
export async function metrics(node) {
  const lines = (await (await read(`metrics?node=${node}`)).text()).split('\n');
  return new Map(lines.filter(line => line && !line.startsWith('#')).map(line => {
    const end = line.lastIndexOf(' ');
    return [line.slice(0, end), Number(line.slice(end + 1))];
  }));
}

/** The last hour of the cluster and of each node; fetches only what is new. */
export async function readHistory() {
  const known = history.cluster.at(-1)?.time ?? 0;
  const news = await json(`v1/history?after=${Math.max(0, known - OVERLAP_SECONDS)}`);
  // a node that was missing may have older steps
  if (known > 0 && history.unanswered.some(id => !news.unanswered.includes(id))) {
    Object.assign(history, {cluster: [], unanswered: []});
    return readHistory();
  }
  const extend = (old, points) => (points.length === 0 ? old : [
    ...old.filter(one => one.time < points[0].time && one.time > points.at(-1).time - HOUR_SECONDS), ...points]);
  // earlier sums stay: they have the share of a node that is missing now
  history.cluster = extend(history.cluster, news.cluster.filter(one => news.unanswered.length === 0 || one.time > known));
  news.nodes.forEach(one => history.nodes.set(one.node, extend(history.nodes.get(one.node) ?? [], one.points)));
  return Object.assign(history, {unanswered: news.unanswered, stepSeconds: news.step_seconds});
}

/** What every page needs. Without the list of problems, `problems` is null and `reports` is empty. */
export async function readCluster() {
  const [status, members, found] = await Promise.all([
    json('v1/status'), json('v1/nodes'), json('v1/problems').catch(() => null)]);
  const nodes = members.nodes.filter(one => one.state !== 'decommissioned');
  const up = new Set(nodes.filter(one => one.link_up && !['dead', 'left'].includes(one.reach)).map(one => one.id));
  const problems = found?.problems ?? null;
  // otherwise the node's copy of group 0 may be outdated, and with it nodes, groups and locks
  const metadata = status.groups.find(one => one.id === 0);
  const isConfirmed = Boolean(metadata) && metadata.leader !== null
    && 2 * metadata.replicas.filter(id => up.has(id)).length > metadata.replicas.length
    && !problems?.some(one => one.kind === 'quorum-lost' && one.groups.includes(0));
  return {status, nodes, up, problems, isConfirmed, reports: new Map(found?.nodes.map(one => [one.id, one]))};
}

/** The groups with their vShards and loads, the moves, and the decisions. */
export async function readPlacement(cluster) {
  const [data, vshards, {decisions}] = await Promise.all([
    json('v1/groups'), json('v1/vshards'), json('v1/placement/decisions')]);
  const details = new Map(data.groups.map(one => [one.id, one]));
  const groups = cluster.status.groups.map(one => ({...details.get(one.id), ...one}));
  return {groups, owners: vshards.groups, loads: vshards.loads, moves: data.moves, decisions};
}
