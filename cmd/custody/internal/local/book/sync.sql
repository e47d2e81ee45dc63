-- What version 7 adds. Times are unix milliseconds.

ALTER TABLE layouts ADD COLUMN changed_at INTEGER NOT NULL DEFAULT 0;

-- VACUUM renumbers the rows of a table without any index, and places refers to them.
CREATE INDEX openings_keep_rowids ON openings (event) WHERE 0;

-- The tables below are this computer's own, and are not merged.

-- The objects in the party's store that this book has written or read; see Object.
CREATE TABLE objects (
  id       INTEGER PRIMARY KEY AUTOINCREMENT,
  name     TEXT NOT NULL UNIQUE,
  state    TEXT NOT NULL,
  readers  TEXT NOT NULL DEFAULT '',
  bytes    INTEGER NOT NULL DEFAULT 0,
  stale_at INTEGER NOT NULL DEFAULT 0 -- since when it has a row that is outdated, or placed elsewhere
);

-- For each merged row, the object that has it as it is now; 0 if none has. Triggers keep it current.
CREATE TABLE places (
  tbl    TEXT NOT NULL,
  row    INTEGER NOT NULL,
  object INTEGER NOT NULL,
  PRIMARY KEY (tbl, row)
) WITHOUT ROWID;
CREATE INDEX places_by_object ON places (object);

CREATE TRIGGER place_moved AFTER UPDATE ON places WHEN old.object NOT IN (0, new.object) BEGIN
  UPDATE objects SET stale_at = unixepoch() * 1000 WHERE id = old.object AND stale_at = 0;
END;
CREATE TRIGGER place_deleted AFTER DELETE ON places WHEN old.object != 0 BEGIN
  UPDATE objects SET stale_at = unixepoch() * 1000 WHERE id = old.object AND stale_at = 0;
END;

CREATE TABLE settings (
  name  TEXT PRIMARY KEY,
  value TEXT NOT NULL
);

-- Stock numbers that a merge gave to a second item; see SettleNumbers.
CREATE TABLE clashes (
  stock TEXT PRIMARY KEY COLLATE NOCASE
);

-- The events that this computer recorded lately, in case the ledger loses them.
CREATE TABLE journal (
  event  TEXT PRIMARY KEY,
  entry  INTEGER NOT NULL,
  at     INTEGER NOT NULL,
  item   TEXT NOT NULL,
  title  TEXT NOT NULL,
  signed BLOB NOT NULL
);
CREATE INDEX journal_by_time ON journal (at);

PRAGMA user_version = 7;
