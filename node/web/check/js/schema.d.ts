// The part of schema.js that typed modules use. The Go function schemaModule generates that module.
export type Field = { name: string; type: string; list?: boolean };
export type ListingRule = Record<
  'materials' | 'metals' | 'species' | 'only_from' | 'mined_in' | 'party_countries' | 'exported_from' | 'processed_in' | 'customs_origin' |
  'mines' | 'producers', string[]>;

export const schema: {
  messages: Record<string, Record<number, Field>>;
  enums: Record<string, Record<number, string> | undefined>;
  karats: Record<number, number | undefined>;
  concerns: {
    scopes: Record<string, string>;
    ways: Record<string, string>;
    grounds: Record<string, string>;
    past: string;
    late_past: string;
    restated: string;
    restated_record: string;
    stone_changed: string;
    repeats_max: number;
    calm: { gain_percent: number; documents: string[]; not_common_gems: string[]; scales: Record<string, string[]> };
    codes: Record<string, { rank: string; order: number; label: string; text: string; cases?: Record<string, string> } | undefined>;
    fields: Record<string, string | undefined>;
    gaps: Record<string, string>;
    lacks_late_news: string;
    first_recorder: string;
    placeholders: string[];
    role_words: string[];
    alloy_recorded_as: string;
    possibly_plating: string;
  };
  listed: {
    rules: ListingRule[];
    names: {
      legal_forms: string[]; common_words: string[]; to_latin: Record<string, string | undefined>; alone_letters_min: number; stamp_length_max: number;
    };
  };
};
