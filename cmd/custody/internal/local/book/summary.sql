-- The cache of summaries. It is this computer's own, is in no backup, and belongs to no schema version:
-- an earlier release ignores it, and the triggers note what that release changes.

CREATE TABLE cache_summaries (
  item     TEXT PRIMARY KEY,
  size     INTEGER NOT NULL DEFAULT 0, -- of the ledger when it was read
  at       INTEGER NOT NULL DEFAULT 0, -- Unix milliseconds; 0 if the record was never read
  expires  INTEGER,
  concerns TEXT NOT NULL,              -- JSON
  route    TEXT,                       -- JSON
  body     BLOB                        -- the rest, which lists do not read
);
CREATE INDEX cache_expiry ON cache_summaries (expires) WHERE expires IS NOT NULL;

-- The parts and ancestors of each item.
CREATE TABLE cache_sources (source TEXT, item TEXT, PRIMARY KEY (source, item)) WITHOUT ROWID;
CREATE INDEX cache_sources_by_item ON cache_sources (item);

-- The items that have changed since they were summarized. Each change gives another mark.
CREATE TABLE cache_stale (item TEXT PRIMARY KEY, mark INTEGER NOT NULL DEFAULT (random() | 1)) WITHOUT ROWID;
INSERT INTO cache_stale (item) SELECT item FROM views;

CREATE TRIGGER cache_view_changed BEFORE INSERT ON views
WHEN NOT EXISTS (SELECT 1 FROM views WHERE item = new.item AND view = new.view AND contested = new.contested) BEGIN
  REPLACE INTO cache_stale (item) VALUES (new.item);
END;

CREATE TRIGGER cache_source_changed AFTER INSERT ON views
WHEN EXISTS (SELECT 1 FROM cache_sources WHERE source = new.item) BEGIN
  REPLACE INTO cache_stale (item)
    SELECT item FROM cache_sources JOIN cache_summaries USING (item) WHERE source = new.item AND size <= new.entry;
  INSERT INTO changes (item) SELECT item FROM cache_sources JOIN cache_stale USING (item) WHERE source = new.item;
END;

CREATE TRIGGER cache_advisory_added AFTER INSERT ON advisories BEGIN
  REPLACE INTO cache_stale (item) VALUES (new.item);
END;

CREATE TRIGGER cache_advisory_removed AFTER DELETE ON advisories BEGIN
  REPLACE INTO cache_stale (item) VALUES (old.item);
END;

-- See ReadAllAgain.
CREATE TRIGGER cache_view_reset AFTER UPDATE OF size ON views WHEN new.size = 0 BEGIN
  DELETE FROM cache_summaries WHERE item = new.item;
  DELETE FROM cache_sources WHERE item = new.item;
  REPLACE INTO cache_stale (item) VALUES (new.item);
END;
