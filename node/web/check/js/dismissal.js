// Which dismissed documents count as unconfirmed from version 4 on (SPEC.md section 26.3).
import { bearsOut } from './levels.js';
import { statedSource } from './papers.js';
import { ISSUER, countriesOf } from './sources.js';
/** @import { Paper } from './sources.js' */

/** @type {(paper: Paper) => boolean} Whether a dismissal removes the whole document. The document must have its subject. */
export const isRemovedByDismissal = paper =>
  Boolean(paper.dismissed) && isHearsay(paper) && isHearsay({ ...paper.whenDismissed ?? paper, subject: paper.subject });

/** @type {(paper: Paper) => boolean} */
const isHearsay = paper => paper.basis !== ISSUER && !(paper.byOwner && paper.onLiveGoods) && !onlyAgrees(paper);

/** @type {(paper: Paper) => boolean} Associations also dismiss an honest document, to lift a warning about its number. */
function onlyAgrees(paper) {
  const said = statedSource(paper), { recorded, contradicted } = paper.subject;
  const isRecorded = (/** @type {'producer' | 'refiner' | 'refiner_id'} */ field) =>
    !said[field] || recorded.some(source => source[field] === said[field]);
  const namesNothingNew = said.countries.every(code => countriesOf(recorded).includes(code)) &&
    isRecorded('producer') && isRecorded('refiner') && isRecorded('refiner_id');
  // The page computes no origins from entries with a past, so it need not test for one.
  return !contradicted && namesNothingNew && (paper.body.kind === 'kimberley_certificate' || bearsOut({ ...paper, advised: undefined }));
}
