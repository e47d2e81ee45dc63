-- What version 5 adds.

-- The copy of a node's advisories on the party's goods. It is this computer's own, and is not merged.
CREATE TABLE advisories (
  item  TEXT PRIMARY KEY,
  found TEXT NOT NULL -- JSON; see Advisories
);

-- The next sync asks for them.
UPDATE synced SET size = min(size, 1);

PRAGMA user_version = 5;
