// Turns a text field of stock numbers into a search of the stock. The field keeps the choice, as "D-1; MEL=12".

/** @typedef {{ key: string, title: string, concern: string, example: string }} Row */

const typingDelayMs = 150;

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @returns {HTMLElementTagNameMap[Tag]}
 */
function element(tag, properties) {
  const made = document.createElement(tag);
  Object.assign(made, properties);
  return made;
}

/** @param {Row} row */
function describe(row) {
  const text = element('span', { textContent: row.title });
  if (row.concern) text.append(' ', element('strong', { className: 'bad', textContent: row.concern }));
  return text;
}

/** @param {HTMLInputElement} search */
function enhance(search) {
  const form = /** @type {HTMLFormElement} */ (search.form);
  const field = element('input', { type: 'hidden', name: search.name });
  const chosen = element('ul', { className: 'picked' });
  const found = element('div', { className: 'found' });
  const status = element('p', { className: 'soft', role: 'status' });
  /** @type {Map<string, HTMLInputElement>} */
  const amounts = new Map();
  let latest = 0;
  let timer = 0;

  /**
   * @param {Record<string, string>} query
   * @returns {Promise<{ rows: Row[], more: number }>}
   */
  async function ask(query) {
    const item = String(new window.FormData(form).get('item') ?? '');
    const response = await fetch(`parts?${new window.URLSearchParams({ ...query, item, picks: search.dataset.picks ?? '' })}`);
    return response.json();
  }

  /**
   * Adds an item to the choice, and returns a function that updates its description.
   * @param {string} key
   * @param {string} value
   */
  function add(key, value) {
    const name = element('span', { textContent: key });
    const amount = element('input', { value, ariaLabel: `How much of ${key}` });
    const label = element('label', { textContent: 'How much' });
    const remove = element('button', { type: 'button', textContent: 'Remove', ariaLabel: `Remove ${key}` });
    const line = element('li', {});
    remove.addEventListener('click', () => {
      amounts.delete(key);
      line.remove();
      search.focus();
    });
    label.append(amount);
    line.append(name, label, remove);
    chosen.append(line);
    amounts.set(key, amount);
    return (/** @type {Row} */ row) => {
      name.replaceChildren(describe(row));
      amount.placeholder = `e.g. ${row.example}`;
      if (!row.example && !amount.value) label.remove();
    };
  }

  /** @param {Row} row */
  function pick(row) {
    if (!amounts.has(row.key)) add(row.key, '')(row);
    latest++;
    search.value = '';
    found.replaceChildren();
    status.textContent = '';
    (row.example ? amounts.get(row.key) : search)?.focus();
  }

  /** @param {boolean} picksSoleMatch */
  async function look(picksSoleMatch) {
    clearTimeout(timer);
    const turn = ++latest;
    const answer = await ask({ q: search.value }).catch(() => null);
    if (turn !== latest) return;
    const rows = answer?.rows ?? [];
    const sole = rows.length === 1 ? rows[0] : rows.find(row => row.key === search.value.trim());
    if (picksSoleMatch && sole) {
      pick(sole);
      return;
    }
    found.replaceChildren(...rows.map(row => {
      const button = element('button', { type: 'button' });
      button.append(describe(row));
      button.addEventListener('click', () => pick(row));
      return button;
    }));
    if (!answer) status.textContent = 'The search failed. Try again.';
    else if (answer.more) status.textContent = `${answer.more} more. Type to narrow the list.`;
    else status.textContent = rows.length ? '' : 'Nothing in your stock fits.';
  }

  for (const text of search.value.split(';')) {
    const [key, amount = ''] = text.split('=').map(part => part.trim());
    if (!key || amounts.has(key)) continue;
    const update = add(key, amount);
    ask({ key }).then(({ rows }) => rows.forEach(update), () => null);
  }
  search.removeAttribute('name');
  search.value = '';
  search.placeholder = 'Search your stock, or scan a tag';
  search.closest('.picker')?.append(field, found, status, chosen);
  search.addEventListener('click', () => look(false));
  search.addEventListener('input', () => {
    clearTimeout(timer);
    timer = setTimeout(() => look(false), typingDelayMs);
  });
  search.addEventListener('keydown', event => {
    if (event.key !== 'Enter') return;
    event.preventDefault(); // a scanner ends with Enter
    look(search.value !== '');
  });
  search.addEventListener('keypress', event => event.key === 'Enter' && event.preventDefault());
  form.addEventListener('submit', () => {
    const picks = [...amounts].map(([key, { value }]) => (value.trim() ? `${key}=${value}` : key));
    field.value = [...picks, search.value].filter(Boolean).join('; '); // text that was not picked is looked up, not dropped
  });
}

for (const input of document.querySelectorAll('input')) {
  if (input.dataset.picks) enhance(input);
}
