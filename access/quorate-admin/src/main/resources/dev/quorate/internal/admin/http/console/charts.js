// Rates and latencies over time.
import {choice, chosen, element, lacking, nodeLink} from './dom.js';
import {number} from './format.js';

const WIDTH = 600;
const HEIGHT = 130;
const SPANS = [['auto', 'automatic'], ['300', '5 minutes'], ['900', '15 minutes'], ['3600', '1 hour']];
const AUTOMATIC_SECONDS = [60, 300, 900, 1800, 3600];

/** Rounds up to 1, 2 or 5 times a power of ten. */
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return [1, 2, 5, 10].map(step => step * power).find(step => step >= value);
}

const clock = seconds => new Date(seconds * 1000).toISOString().slice(11, 19);

/** @param lines two pairs of a name and a function that reads a point; null leaves a gap */
function chart({points, end, span, step}, lines) {
  const top = ceiling(Math.max(0, ...lines.flatMap(([, read]) => points.map(one => read(one) ?? 0))));
  const shape = read => points.map((one, i) => {
    if (read(one) === null) {
      return '';
    }
    const continues = i > 0 && read(points[i - 1]) !== null && one.time - points[i - 1].time === step;
    const x = WIDTH - (end - one.time) * WIDTH / span;
    const y = HEIGHT - 1 - read(one) / top * (HEIGHT - 2);
    return `${continues ? 'L' : 'M'}${x.toFixed(1)} ${y.toFixed(1)}h0`;
  }).join('');
  const last = points.at(-1)?.time >= end - step ? points.at(-1) : null;
  const kinds = ['first', 'second'];
  const labels = (kind, texts) => element('div', {class: kind}, texts.map(text => element('span', {}, text)));
  return element('div', {class: 'chart'},
    labels('scale', [top, top / 2, 0].map(number)),
    element('svg', {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true'},
      element('path', {class: 'grid', d: `M0 1H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT - 1}H${WIDTH}`}),
      lines.map(([, read], i) => element('path', {class: kinds[i], d: shape(read)}))),
    labels('times', [clock(end - span), clock(end - span / 2), `${clock(end)} UTC`]),
    element('p', {}, lines.map(([name, read], i) =>
      element('span', {class: kinds[i]}, `${name} `, element('b', {}, number(last && read(last)))))));
}

/** The cards with the rates and latencies of the cluster, or of one node. */
export function charts(history, node) {
  const all = node ? history.nodes.get(node) ?? [] : history.cluster;
  const end = history.cluster.at(-1)?.time ?? Date.now() / 1000;
  const span = Number(chosen('span', SPANS))
    || (AUTOMATIC_SECONDS.find(seconds => seconds >= end - (all[0]?.time ?? end)) ?? AUTOMATIC_SECONDS.at(-1));
  const shown = {points: all.filter(one => one.time >= end - span && one.time <= end), end, span, step: history.stepSeconds};
  const whose = node ? `n${node}` : 'all nodes';
  const inMillis = micros => (micros === null ? null : micros / 1000);
  const title = (text, ...more) => element('div', {class: 'title'}, element('h2', {}, text), more);
  return [
    element('section', {id: 'throughput'},
      title(`Requests per second, ${whose}`, choice('span', 'Show', SPANS)),
      chart(shown, [['writes', one => one.writes], ['reads', one => one.reads]]),
      !node && lacking(history.unanswered, nodeLink)),
    element('section', {id: 'latency'},
      title(`p99 latency in ms, ${whose}`),
      chart(shown, [['writes', one => inMillis(one.write_p99_micros)], ['reads', one => inMillis(one.read_p99_micros)]])),
  ];
}
