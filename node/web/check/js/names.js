// Compares the names of businesses as ledger/screen does. A test holds the two against each other.
import { unique } from './bytes.js';
import { schema } from './schema.js';

/** @typedef {{key: string, distinctive: string[]}} CompanyName A name without case, accents, punctuation and legal form. */

const nameRules = schema.listed.names;

/** @type {(text: string) => string[]} Splits a name into lower-case words. Initials become one word: "S.A." is "sa". */
function nameWords(text) {
  const letters = text.normalize('NFKD').replace(/[\p{Mn}\p{Cf}'’]/gu, '').replace(/[^\p{L}\p{Nd}]/gu, ' ');
  const latin = Array.from(letters, letter => nameRules.to_latin[letter.toLowerCase()] ?? letter.toLowerCase()).join('');
  /** @type {string[]} */
  const words = [];
  let afterInitial = false;
  for (const word of latin.split(' ').filter(Boolean)) {
    const isInitial = /^[a-z0-9]$/.test(word);
    if (isInitial && afterInitial) words[words.length - 1] += word;
    else words.push(word);
    afterInitial = isInitial;
  }
  return words;
}

/** @type {(text: string) => string[]} Returns the words of a name without its legal form, unless nothing else is left. */
function bareWords(text) {
  const words = nameWords(text);
  const rest = nameRules.legal_forms.reduce((name, form) => name.replaceAll(` ${form} `, ' '), ` ${words.join(' ')} `).split(' ').filter(Boolean);
  return rest.length ? rest : words;
}

/** @type {(text: string) => CompanyName} */
function parseCompanyName(text) {
  const words = bareWords(text), distinctive = words.filter(word => !nameRules.common_words.includes(word));
  return { key: [...words].sort().join(' '), distinctive: distinctive.length ? distinctive : words };
}

/** @type {(a: string[], b: string[]) => number} The Levenshtein distance. */
function editDistance(a, b) {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (const [i, letter] of a.entries()) {
    const next = [i + 1];
    for (const [j, other] of b.entries()) next.push(Math.min(next[j] + 1, row[j + 1] + 1, row[j] + Number(letter !== other)));
    row = next;
  }
  return row[b.length];
}

/** @type {(one: string, other: string) => boolean} Allows one typing error from five letters on, and two from ten letters on. */
function areAlike(one, other) {
  const a = [...one], b = [...other], allowed = Math.min(Math.floor(Math.max(a.length, b.length) / 5), 2);
  if (one === other || !allowed || Math.abs(a.length - b.length) > allowed) return one === other;
  const distance = editDistance(a, b), hasSameLetters = a.sort().join('') === b.sort().join('');
  return distance <= allowed || distance === 2 && hasSameLetters;
}

/** @type {(name: CompanyName, other: CompanyName) => boolean} Allows for typing errors and missing spaces. */
const isWithinName = (name, other) => name.distinctive.length > 0 &&
  name.distinctive.every(word => other.distinctive.some(candidate => areAlike(word, candidate) || word.length >= 6 && candidate.includes(word)));

/** @type {(name: CompanyName, other: CompanyName) => boolean} */
const resembles = (name, other) => name.key === other.key || isWithinName(name, other) || isWithinName(other, name) ||
  areAlike(name.distinctive.join(''), other.distinctive.join(''));

/** @type {(names: string[]) => Map<string, string>} Returns the names, and their first words, by their letters without spaces. */
function spellingsOf(names) {
  const beginnings = names.map(bareWords).flatMap(words => words.slice(1).map((_, i) => words.slice(0, i + 1)));
  const spellings = new Map(beginnings.map(words => [words.join(''), words.join(' ')]));
  for (const name of names) {
    const bare = bareWords(name).join('');
    spellings.set(bare, name).set(nameWords(name).join(''), name).set(bare.slice(0, nameRules.stamp_length_max), name);
  }
  spellings.delete('');
  return spellings;
}

/** @type {(stamp: string, spellings: Map<string, string>) => string} Puts the spaces back into a stamp such as NORTHREFINERY. */
function spellOut(stamp, spellings) {
  const letters = stamp.toLowerCase(), lettersMin = nameRules.alone_letters_min;
  const forms = nameRules.legal_forms.map(form => form.replaceAll(' ', '')).filter(form => letters.startsWith(form));
  const starts = [letters, ...forms.map(form => letters.slice(form.length)).filter(rest => rest.length >= lettersMin)];
  const whole = starts.map(start => spellings.get(start)).find(Boolean);
  if (whole) return whole;
  // What follows a listed name is a legal form or another word, which has at least two letters.
  for (const start of starts) {
    for (let end = start.length - 2; end >= lettersMin; end--) {
      const name = spellings.get(start.slice(0, end));
      if (name) return `${name} ${start.slice(end)}`;
    }
  }
  return stamp;
}

/** @type {(name: string) => boolean} Reports whether a text stands where a name is missing. It follows telling.IsPlaceholder. */
function isPlaceholder(name) {
  const key = name.toLowerCase().split(/[^\p{L}\p{N}]+/u).filter(word => !schema.concerns.role_words.includes(word)).join('');
  return !key || schema.concerns.placeholders.includes(key);
}

/**
 * Returns a function that reports whether a name equals or resembles one of a list.
 * @param {string[]} list
 * @param {boolean} readsStamps whether the stamp of a bar may stand for a name of the list
 * @returns {(name: string) => boolean}
 */
export function nameMatcher(list, readsStamps) {
  const parsed = list.map(parseCompanyName), spellings = spellingsOf(readsStamps ? list.map(name => name.toLowerCase()) : []);
  /** @type {Map<string, boolean>} */
  const known = new Map();
  /** @type {(name: string) => boolean} */
  function isListed(name) {
    const isStamp = name === name.toUpperCase() && !name.includes(' ');
    const readings = unique([name, isStamp ? spellOut(name, spellings) : name]).map(parseCompanyName);
    return !isPlaceholder(name) && readings.some(reading => reading.key && parsed.some(other => resembles(reading, other)));
  }
  return name => Boolean(known.get(name) ?? known.set(name, isListed(name)).get(name));
}

/**
 * Returns a function that reports whether a name is one of a list, apart from its spelling and legal form.
 * @param {string[]} list
 * @param {string[]} [stamped] the names that a stamp may stand for
 * @returns {(name?: string) => boolean}
 */
export const sameNameMatcher = (list, stamped) => name => {
  if (!name || !list.length) return false;
  const isStamp = stamped && name === name.toUpperCase() && !name.includes(' ');
  const readings = [name, isStamp ? spellOut(name, spellingsOf(stamped.map(other => other.toLowerCase()))) : name];
  const keys = readings.map(reading => parseCompanyName(reading).key);
  return list.some(other => keys.includes(parseCompanyName(other).key));
};
