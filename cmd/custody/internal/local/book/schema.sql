-- Version 1. Rows are keyed by ids of the ledger, which are the same on every computer.

CREATE TABLE owner (
  ledger TEXT NOT NULL,
  party  TEXT NOT NULL
);

CREATE TABLE items (
  item       TEXT PRIMARY KEY,
  -- What only this book knows.
  stock      TEXT NOT NULL DEFAULT '',       -- own stock number
  price      TEXT NOT NULL DEFAULT '',       -- today's; the one that was signed is in openings
  name       TEXT NOT NULL DEFAULT '',
  customer   TEXT NOT NULL DEFAULT '',
  details    TEXT NOT NULL DEFAULT '{}',     -- JSON: the list's other cells, by header
  layout     TEXT NOT NULL DEFAULT '',       -- of the list that had it last
  source     TEXT NOT NULL DEFAULT '',       -- start of the SHA-256 of the file that registered it
  changed_at INTEGER NOT NULL DEFAULT (unixepoch()),
  -- A copy of what the ledger said last.
  state      TEXT NOT NULL DEFAULT 'signed', -- signed, stock, left or void
  entry      INTEGER NOT NULL DEFAULT 0,     -- the last one on the item
  goods      BLOB                            -- custody.v1.ItemRegister, with corrections
);

-- What the salted hashes in the party's events hide. It has no index, which would double
-- the cost of an import for a table that is seldom read.
CREATE TABLE openings (
  event TEXT NOT NULL,
  item  TEXT NOT NULL,
  field TEXT NOT NULL,
  salt  TEXT NOT NULL,
  value TEXT NOT NULL
);

-- What was answered for lists with the same headers, and how the last of them was saved.
CREATE TABLE layouts (
  layout  TEXT PRIMARY KEY,
  answers TEXT NOT NULL, -- JSON
  format  TEXT NOT NULL  -- JSON
);

-- Files of earlier versions that were taken in.
CREATE TABLE migrated (
  sha256 TEXT PRIMARY KEY,
  path   TEXT NOT NULL
);

PRAGMA user_version = 1;
