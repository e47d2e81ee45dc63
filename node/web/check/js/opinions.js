// Laboratories' opinions in words. It follows ledger/telling/reports.go.
import { unique } from './bytes.js';
import { ISSUER } from './sources.js';
import { capital, country, documentTitle, isStone, listed, nameOf, phrase, treatmentWords } from './words.js';
/** @import { Document, Part, Report, Summary, Word } from './summarytypes.js' */

const noneReported = 'no treatment reported';

/** @type {(summary: Summary) => string[]} Conflicting opinions stand side by side. */
export const opinions = summary => unique(summary.parts.flatMap(part =>
  opinionsOf(summary, part).map(text => summary.goods.form === 'piece' ? `${capital(stoneLabel(summary, part))}: ${text}` : text)));

/** @type {(summary: Summary, part: Part) => string} */
function stoneLabel({ parts }, part) {
  const label = nameOf(part), hasTwin = parts.some(other => other !== part && nameOf(other) === label);
  return hasTwin && part.reports.length ? `${label} (part ${part.position})` : label;
}

/** @type {(summary: Summary, part: Part) => string[]} */
function opinionsOf(summary, part) {
  const issuers = unlistedIssuers(summary, part), others = alsoStated(part);
  return [
    part.treatments.includes('N') && !part.found_treatments.length ? "“Not treated” is a seller's statement." : '',
    ...part.reports.map(report => opinion(report, part)),
    part.reports_omitted ? `Further reports that are not listed here, and may disagree: ${part.reports_omitted}.` : '',
    issuers.length ? phrase(`Reports on file: ${listed(issuers)}. Their findings are not available here.`,
      others.length && `Also stated as its origin: ${others.join('; ')}.`) : '',
  ].filter(Boolean);
}

/** @type {(document: Document) => string} */
const issuerName = ({ issuer }) => issuer ?? 'an unnamed laboratory';

/** @type {(report: Report, part: Part) => string} */
function opinion(report, part) {
  const { document, number, countries, treatments } = report;
  const findings = [
    countries.length && `from ${listed(countries.map(country), 'disjunction')}`, treatments.length && reportedTreatments(report, part),
  ];
  const title = phrase(documentTitle({ kind: document.kind }), number && `with number ${number}`);
  const text = `Opinion of ${issuerName(document)}, in ${title}: ${findings.filter(Boolean).join('; ')}.`;
  const isSigned = document.basis === ISSUER;
  if (report.own) return isSigned ? text : `${text} No accreditation stands behind the report.`;
  const confirmed = `${document.confirmed_by_other ? 'another' : 'an'} accredited issuer confirmed the copy`;
  return `${text} As entered by a seller; ${isSigned ? confirmed : 'check the report with the laboratory'}.`;
}

/** @type {(report: Report, part: Part) => string} "No treatment reported" never stands alone beside a recorded or found one. */
function reportedTreatments({ treatments }, part) {
  if (!treatments.includes('N')) return treatmentWords(treatments);
  const recorded = part.treatments.filter(code => code !== 'N'), found = part.found_treatments;
  const contrary = [
    recorded.length && `the record says ${treatmentWords(recorded)}`, found.length && `another document says ${treatmentWords(found)}`,
  ].filter(Boolean);
  if (!contrary.length) return `${noneReported} (see the report for its scope)`;
  return `${noneReported}, but ${listed(contrary)} (the stone may have been treated before or after this report)`;
}

/** @type {(summary: Summary, part: Part) => string[]} The issuers of a stone's reports, if the summary has none of their findings. */
function unlistedIssuers(summary, part) {
  if (part.reports.length || part.reports_omitted || !isStone(part)) return [];
  const mayGradeTreatment = !summary.lists_reports && part.material === 'gem';
  return unique(part.documents.filter(({ kind }) => kind === 'origin_report' || mayGradeTreatment && kind === 'grading_report').map(issuerName));
}

/** @type {(part: Part) => string[]} */
const alsoStated = part => unique(part.origin.flatMap(({ alternatives, slips }) => alternatives
  .map(other => other.countries?.split(' ') ?? [])
  .filter(codes => codes.length && !codes.some(code => slips.countries.includes(code)))
  .map(codes => listed(codes.map(country), 'disjunction'))));

/** @type {(summary: Summary, part: Part) => string} For a stone that has no treatment on record. */
export function treatmentByReports(summary, part) {
  if (part.reports.some(({ treatments }) => treatments.includes('N'))) return noneReported;
  return !summary.lists_reports && unlistedIssuers(summary, part).length ? 'not recorded (see the report)' : '';
}

/** @type {(word: Word) => boolean} */
export const isOpinion = ({ documents }) => documents.length > 0 && documents.every(({ kind }) => kind === 'origin_report');
