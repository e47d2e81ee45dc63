// Rewrites values that have only one meaning in the one form that the ledger takes, as the Go package ledger/vocabulary/spelling does.

const upper = (text: string) => text.replace(/[a-z]/g, (letter) => letter.toUpperCase());
const lower = (text: string) => text.toLowerCase();
const eachWord = (rewrite: (word: string) => string) => (text: string) => text.split(/\s+/).filter(Boolean).map(rewrite).join(" ");
const code = (text: string) => upper(text).replace(/[ ./-]/g, "");
const country = (text: string) => upper(text.trim());

const SPELLINGS: Record<string, ((text: string) => string) | undefined> = {
  "Description.shape": eachWord(lower),
  "Description.species": eachWord(lower),
  "Description.colour": eachWord((word) => (word.length === 1 ? upper(word) : lower(word))),
  "Description.clarity": eachWord((word) => (word.length <= 2 || /[123]/.test(word) ? upper(word) : lower(word))),
  "Description.cut": eachWord((word) => lower(word).replace(/^./, upper)),
  "OutsideId.issuer": code,
  "OutsideId.number": code,
  "Attest.number": code,
  "Attest.country": country,
  "Attest.countries": country,
  "OriginComponent.countries": country,
  "ItemRegister.processedIn": country,
  "ItemRegister.customsOrigin": country,
  "ItemRegister.exportedFrom": country,
  "Transform.country": country,
  "Release.country": country,
};

const SGTIN = 5; // the kind of number whose serial may have separators and small letters

/** Returns a copy of one message, whose fields have their exact types. A list of countries is also sorted. */
export function respelled(type: string, message: Record<string, unknown>): Record<string, unknown> {
  if (type === "OutsideId" && message.kind === SGTIN) return message;
  return Object.fromEntries(Object.entries(message).map(([name, value]) => {
    const rewrite = SPELLINGS[`${type}.${name}`];
    if (!rewrite || value === undefined) return [name, value];
    return [name, Array.isArray(value) ? [...new Set(value.map(rewrite))].sort() : rewrite(value as string)];
  }));
}
