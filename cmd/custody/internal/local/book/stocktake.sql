-- What version 8 adds. Times are unix milliseconds.

CREATE INDEX items_by_stock ON items (stock COLLATE NOCASE);

-- The tables below are this computer's own, and are not merged.

-- What should have been on the shelves when the stock-take began.
CREATE TABLE expected (
  item TEXT PRIMARY KEY
) WITHOUT ROWID;

-- What the stock-take has found, the latest last; see Scan.
CREATE TABLE scans (
  id   INTEGER PRIMARY KEY AUTOINCREMENT,
  code TEXT NOT NULL UNIQUE,
  scan TEXT NOT NULL -- JSON
);

PRAGMA user_version = 8;
