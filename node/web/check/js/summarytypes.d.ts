// What the page reads of summary.proto, as summary.js returns it. A flag is 1 or absent.
export type Issuer = { name: string; associations: string[] };
export type Document = { kind: string; basis: number; issuer?: string; confirmed_by_other?: number; count: number };
export type Word = { basis?: number; issuers: Issuer[]; documents: Document[]; more_issuers?: number };
export type Report = { document: Document; own?: number; number?: string; countries: string[]; treatments: string[]; hash: string };
export type Owner = { role?: string; country?: string };
export type Chain = { gap?: number; earlier: { owners: Owner[]; unordered?: number }; pooled: Owner[]; owners: Owner[]; acquired: string[] };
export type Change = { of?: string; field: string; was?: string; now?: string; upgrade?: number };
export type Concern = {
  code: string; rank: string; scope?: string; ground?: string; via?: string; part?: number; detail?: string;
  found: Finding & { countries: string[] }; was: Finding; material?: string; changes?: Change[]; document?: string; at?: number; past?: number;
};
export type Finding = { nature?: string; kind?: string; countries?: string[]; producer?: string; refiner?: string; treatments?: string[] };
export type Matter = { material?: string; form?: string; nature?: string; species?: string };
export type Mentions = { countries: string[]; producers: string[]; refiners: string[] };
export type Place = { countries: string[] };
export type Former = { matter: Matter; origin: Origin & { source: { metal?: string; kind?: string; countries?: string } }; on_bill?: number; dates: { begun?: number } };

export interface Origin {
  kind: string;
  metal?: string;
  countries: string[];
  micrograms?: number;
  alloying?: number;
  mine?: string;
  producer?: string;
  refiner?: string;
  refiner_id?: string;
  refined_by: string[];
  harvested?: number;
  reported_month?: number;
  recorded: { kind?: string };
  level?: string;
  word: Word;
  disputed?: number;
  downgraded?: number;
  earlier: Mentions;
  slips: Mentions;
  former: Former[];
  alternatives: { metal?: string; countries?: string; mine?: string }[];
  late?: number;
  late_countries: string[];
  makers: string[];
}

export type Goods = { form?: string; material?: string; nature?: string; mass: number; count: number };

export interface Part extends Goods {
  position: number; // from 1
  metal: string | undefined;
  composition: unknown[];
  fineness_permyriad: number | undefined;
  species?: string;
  stage?: string;
  line?: number;
  description: { shape?: string };
  screening: { set?: number; former_omitted?: number; hands: string[]; exported_from: Place; processed_in: Place; customs_origin: Place };
  numbers: { kind: string; issuer?: string }[];
  nature_unknown: boolean;
  unlisted?: number;
  derived?: number;
  names_omitted?: number;
  nature_disputed: number;
  treatments: string[];
  found_treatments: string[];
  origin: Origin[];
  route: Record<string, string[]>;
  chains: Chain[];
  documents: Document[];
  files: { kind: string; hash: string }[];
  gaps: string[];
  reports: Report[];
  reports_omitted?: number;
}

export interface Summary {
  version: number;
  ledger: string;
  id: string;
  cutOff: number;
  portion: number;
  size: number;
  root: Uint8Array;
  time: number;
  signers: string[];
  status: 'live' | 'voided' | 'consumed' | 'destroyed';
  hs_code?: string;
  made_in?: string;
  matter: { mass?: number; count?: number };
  goods: Goods;
  parts: Part[];
  concerns: Concern[];
  owner: Owner;
  corrections: { of?: string; at: number; changes: Change[] }[];
  corrections_omitted?: number;
  late_news?: number;
  lists_reports?: number;
  lists_makers?: number;
}

// A verified bundle without subjects.
export interface Members {
  ledger: string;
  name: string;
  subjects: unknown[];
  note: { size: number; root: Uint8Array; lines: { signature: Uint8Array }[] };
  policy: { nodes: unknown[] };
  readersQuorum: unknown;
  demandsWitness?: boolean;
  witnesses?: string[];
  recoveries: { time: number; lost?: number }[];
}
