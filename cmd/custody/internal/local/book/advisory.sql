-- What version 5 adds.

-- The copy of a node's advisories on the party's goods. It is this computer's own, and is not merged.
CREATE TABLE advisories (
  item  TEXT PRIMARY KEY,
  found TEXT NOT NULL -- JSON; see Advisories
);

-- 1 if the last sync could not get them, or there was none yet.
ALTER TABLE synced ADD COLUMN advisories_behind INTEGER NOT NULL DEFAULT 1;

PRAGMA user_version = 5;
