-- What version 4 adds.

-- Invoices and suppliers' answers. Notes link them to items. A forgotten file keeps its row, so
-- that a merge does not bring it back.
CREATE TABLE files (
  sha256     TEXT PRIMARY KEY,
  changed_at INTEGER NOT NULL,
  name       TEXT NOT NULL, -- empty if it is forgotten
  supplier   TEXT NOT NULL,
  data       BLOB NOT NULL
);

-- The copy of the ledger's documents on origin. It is this computer's own, and is not merged.
CREATE TABLE filings (
  event     TEXT PRIMARY KEY,
  entry     INTEGER NOT NULL,
  withdrawn INTEGER NOT NULL,
  attest    BLOB NOT NULL
);

-- Earlier documents are only on the ledger: the next sync reads every history again.
UPDATE views SET entry = 0;
UPDATE synced SET size = min(size, 1);

PRAGMA user_version = 4;
