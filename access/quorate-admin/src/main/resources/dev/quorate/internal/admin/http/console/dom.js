// Builds and updates elements. Text from the cluster only ever becomes text nodes.

/** An element; children are elements, texts, or arrays of them. Null and false are left out. */
export function element(name, attributes, ...children) {
  const made = ['svg', 'path'].includes(name)
    ? document.createElementNS('http://www.w3.org/2000/svg', name)
    : document.createElement(name);
  for (const [key, value] of Object.entries(attributes).filter(([, one]) => present(one))) {
    set(made, key, value);
  }
  made.append(...children.flat(Infinity).filter(present));
  return made;
}

const present = value => value !== null && value !== undefined && value !== false;

function set(target, key, value) {
  if (key === 'style') {
    target.style.cssText = value; // the security policy forbids the attribute
  } else {
    target.setAttribute(key, value);
  }
}

/** Makes the children of an element equal to others, and so keeps focus, selection and scrolling. */
export function update(parent, children) {
  const old = [...parent.childNodes];
  old.slice(children.length).forEach(one => one.remove());
  children.forEach((next, i) => {
    const shown = old[i];
    if (!shown) {
      parent.append(next);
    } else if (shown.nodeName !== next.nodeName || shown.id !== next.id) {
      shown.replaceWith(next);
    } else if (shown.nodeType === Node.TEXT_NODE) {
      if (shown.data !== next.data) {
        shown.data = next.data;
      }
    } else if (!shown.isEqualNode(next)) {
      shown.getAttributeNames().filter(key => !next.hasAttribute(key)).forEach(key => shown.removeAttribute(key));
      next.getAttributeNames().forEach(key => set(shown, key, next.getAttribute(key)));
      update(shown, [...next.childNodes]);
    }
  });
}

/** Text in the colour `good`, `warn`, `bad` or `quiet`. */
export const tinted = (tint, ...text) => element('span', {class: tint}, text);

export const note = (...text) => element('p', {class: 'note'}, text);

export const heading = (...text) => element('h2', {class: 'page full'}, text);

export const card = (id, title, ...content) =>
  element('section', {id, class: 'full'}, element('h2', {}, title), content);

export const halfCard = (id, title, ...content) =>
  element('section', {id}, element('h2', {}, title), content);

const terms = pairs =>
  pairs.map(([name, value]) => element('div', {}, element('dt', {}, name), element('dd', {}, value)));

/** A row of large numbers, from pairs of a name and a value. */
export const figures = pairs => element('dl', {id: 'figures'}, terms(pairs));

/** A list of pairs of a name and a value. */
export const facts = pairs => element('dl', {class: 'facts'}, terms(pairs));

/**
 * @param columns each a title, a function that makes the cell of a row, and perhaps a class:
 *   `wide` is left out on narrow screens, and `long` gets a line of its own there
 * @param empty shown if there are no rows
 */
export function table(columns, rows, empty = 'None.') {
  if (rows.length === 0) {
    return note(empty);
  }
  const stacks = columns.some(([, , kind]) => kind === 'long');
  const line = row => element('tr', {}, columns.map(([title, cell, kind]) =>
    element('td', {class: kind, 'data-title': title}, cell(row))));
  return element('div', {class: 'scroll'}, element('table', {class: stacks && 'stacks'},
    element('thead', {}, element('tr', {}, columns.map(([title, , kind]) => element('th', {class: kind}, title)))),
    element('tbody', {}, rows.map(line))));
}

/** A choice that the browser remembers; `options` are pairs of a value and its name. */
export function choice(id, label, options) {
  return element('label', {}, label, element('select', {id}, options.map(([value, name]) =>
    element('option', {value, selected: value === chosen(id, options) && ''}, name))));
}

export const chosen = (id, options) =>
  (options.find(([value]) => value === localStorage.getItem(id)) ?? options[0])[0];

export const joined = (items, between = ', ') => items.flatMap((item, i) => (i === 0 ? [item] : [between, item]));

export const nodeLink = (id, tint) => element('a', {href: `#/nodes/${id}`, class: tint}, `n${id}`);

export const groupLink = id => element('a', {href: `#/groups/${id}`}, `g${id}`);

/** Names the nodes or groups that a list lacks. */
export const lacking = (ids, link) =>
  ids.length > 0 && note(tinted('warn', 'Without ', joined(ids.map(id => link(id))), ': no reply.'));
