// The part of schema.js that typed modules use. The Go function schemaModule generates that module.
export const schema: {
  concerns: { codes: Record<string, { rank: string; order: number } | undefined> };
};
