// What verified advisory lists add to the entries of a bundle (SPEC.md section 19.9).
import { findsOtherNature } from './papers.js';
import { sortedSet } from './sources.js';
/** @import { Advisory, Item, LedgerEvent, Paper, Warning } from './sources.js' */

/** @type {(advisory: Advisory) => boolean} Whether it counts against the goods themselves. */
export const isRed = advisory => advisory.scope === 'own';

/** @type {(advisory: Advisory) => string[]} The mining countries that a contrary finding names. */
export function foundCountries({ kind, finding, detail }) {
  return kind === 'contrary_finding' && finding === 'origin' && detail && detail === detail.toUpperCase() ? detail.split(' ') : [];
}

/** @type {(items: Item[], events: Map<string, any>) => void} Marks the documents that the lists of the items discredit. */
export function discreditPapers(items, events) {
  for (const advisory of items.flatMap(item => item.list?.advisories ?? [])) {
    const paper = events.get(advisory.document), discredits = ['withdrawn', 'denied', 'issuer_revoked', 'reused'].includes(advisory.kind);
    if (paper?.type === 'attest' && discredits && isRed(advisory) && !(paper.advised?.key < advisory.key)) paper.advised = advisory;
  }
}

/**
 * Returns a warning for each advisory that the entries do not show.
 * @param {Advisory[]} advisories
 * @param {Warning[]} shown by the entries
 * @param {{events: Map<string, any>, last: LedgerEvent, handleOf: (event: LedgerEvent) => string}} record
 * @returns {Warning[]}
 */
export function listedNews(advisories, shown, { events, last, handleOf }) {
  const isShown = (/** @type {Advisory} */ { kind, document, handle }) =>
    shown.some(({ code, event, paper }) => code === kind && (kind !== 'recalled' && paper?.id === document || handleOf(event) === handle));
  return advisories.filter(advisory => !isRed(advisory) || !isShown(advisory)).map(advisory => {
    const filed = events.get(advisory.document), paper = filed?.type === 'attest' ? filed : undefined;
    return { code: advisory.kind, event: paper ?? last, paper, advisory };
  });
}

/** @type {(item?: Item) => Item | undefined} The item, or else the innermost piece around it, that has a list. */
export const listedItem = item => !item || item.list ? item : listedItem(item.within);

/** @type {(warning: Warning) => boolean} Whether a list would name it while it counts against the goods. */
function isListable({ code, paper }) {
  if (code === 'contrary_finding') return Boolean(paper && (findsOtherNature(paper) || paper.subject.contradicted));
  return code !== 'corrected' && code !== 'downgraded';
}

/**
 * Applies the lists to the history of a component.
 * @param {{countries: string[], producers: string[], warnings: Warning[], notices: Warning[]}} history
 * @param {Item} item that has the component
 * @param {Paper[]} papers in that history
 */
export function adviseHistory(history, item, papers) {
  const nearest = listedItem(item);
  if (!nearest?.list) return;
  let outermost = item;
  while (outermost.within) outermost = outermost.within;
  if (outermost.list) {
    const listed = [...nearest.list.advisories, ...outermost.list.advisories];
    const ofKind = (/** @type {Warning} */ { code }) => listed.filter(({ kind }) => kind === code);
    history.notices = history.warnings.filter(warning => isListable(warning) && !ofKind(warning).length);
    history.warnings = history.warnings.filter(warning => !isListable(warning) || ofKind(warning).some(isRed));
  }
  for (const warning of nearest.news ?? []) {
    const { advisory, paper } = warning;
    if (!advisory || !isRed(advisory)) {
      history.notices.push(warning);
    } else if (!paper || papers.includes(paper)) {
      history.warnings.push(warning);
      if (nearest !== item || item.version.goods.form === 'piece' || advisory.kind !== 'contrary_finding') continue;
      history.countries = sortedSet([...history.countries, ...foundCountries(advisory)]);
      if (advisory.finding === 'producer') history.producers = sortedSet([...history.producers, advisory.detail]);
    }
  }
}
