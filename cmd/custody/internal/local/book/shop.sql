-- What version 2 adds. Times are unix milliseconds.

-- Single values, such as a partner's name. When two books are merged the later one counts,
-- so a deleted value stays as an empty one.
CREATE TABLE notes (
  kind       TEXT NOT NULL,
  subject    TEXT NOT NULL, -- id of a party, an item or a key
  value      TEXT NOT NULL,
  changed_at INTEGER NOT NULL,
  PRIMARY KEY (kind, subject)
);

CREATE TABLE pictures (
  item       TEXT PRIMARY KEY,
  changed_at INTEGER NOT NULL,
  data       BLOB NOT NULL
);

-- Sales to customers. A row is written before its event is sent.
CREATE TABLE sales (
  event      TEXT PRIMARY KEY,
  item       TEXT NOT NULL,
  at         INTEGER NOT NULL,
  customer   TEXT NOT NULL,
  address    TEXT NOT NULL,
  price      TEXT NOT NULL,
  invoice    TEXT NOT NULL,
  note       TEXT NOT NULL,
  entry      INTEGER NOT NULL DEFAULT 0, -- 0 until the ledger is known to have it
  taken_back INTEGER NOT NULL DEFAULT 0,
  forgotten  INTEGER NOT NULL DEFAULT 0  -- 1: the customer was deleted
);
CREATE INDEX sales_by_item ON sales (item);

CREATE TABLE payments (
  id     TEXT PRIMARY KEY,
  sale   TEXT NOT NULL, -- sales.event
  at     INTEGER NOT NULL,
  amount TEXT NOT NULL,
  means  TEXT NOT NULL,
  note   TEXT NOT NULL
);

CREATE INDEX payments_by_sale ON payments (sale);

-- The tables below are this computer's own, and are not merged.

-- A copy of what the ledger shows of the party's items; see Copy.
CREATE TABLE views (
  item       TEXT PRIMARY KEY,
  size       INTEGER NOT NULL, -- of the ledger when it was asked
  entry      INTEGER NOT NULL,
  place      TEXT NOT NULL,
  contested  INTEGER NOT NULL,
  stone      TEXT NOT NULL,
  report     TEXT NOT NULL,
  keywords   TEXT NOT NULL,
  micrograms INTEGER NOT NULL,
  reference  BLOB,
  view       BLOB NOT NULL,
  goods      BLOB NOT NULL
);
CREATE INDEX views_by_place ON views (place, contested);
CREATE INDEX views_by_report ON views (report, item);

CREATE TABLE synced (
  size       INTEGER NOT NULL, -- views reflects all entries below it
  recoveries INTEGER NOT NULL  -- that the ledger was known to have had
);
INSERT INTO synced VALUES (0, 0);

-- The numbers of the inbox, as each terminal window showed them last.
CREATE TABLE inboxes (
  terminal INTEGER NOT NULL UNIQUE,
  at       INTEGER NOT NULL,
  lines    TEXT NOT NULL -- JSON
);

PRAGMA user_version = 2;
