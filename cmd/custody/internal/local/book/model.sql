-- The read model. Like the cache of summaries, it is this computer's own, is in no backup, and belongs to no schema
-- version: an earlier release ignores it, and the triggers note what that release changes.

-- The items whose rows are missing. models is a set of Model.
CREATE TABLE cache_outdated (item TEXT PRIMARY KEY, models INTEGER NOT NULL) WITHOUT ROWID;
INSERT INTO cache_outdated SELECT item, 3 FROM views;

-- A Listing for each item on the shelf.
CREATE TABLE cache_lines (
  item        TEXT NOT NULL UNIQUE,
  position    BLOB NOT NULL,
  kind        TEXT NOT NULL,
  mass        INTEGER NOT NULL,
  stones      INTEGER NOT NULL,
  currency    TEXT NOT NULL,
  cents       INTEGER NOT NULL,
  marks       INTEGER NOT NULL,
  supplier    TEXT NOT NULL,
  number      TEXT NOT NULL,
  report      TEXT NOT NULL,
  by_number   BLOB NOT NULL,
  by_goods    BLOB NOT NULL,
  by_weight   BLOB NOT NULL,
  by_supplier BLOB NOT NULL,
  by_price    BLOB NOT NULL,
  specs       TEXT NOT NULL,
  words       TEXT NOT NULL,
  trade_words TEXT NOT NULL
);
CREATE INDEX cache_lines_in_order ON cache_lines (position);

-- The Materials of each item that the business owns.
CREATE TABLE cache_materials (
  item    TEXT NOT NULL UNIQUE,
  shape   INTEGER NOT NULL, -- a hash of outline
  figures TEXT NOT NULL,
  outline TEXT NOT NULL
);
CREATE INDEX cache_materials_by_shape ON cache_materials (shape, item, figures);

CREATE TRIGGER cache_item_changed AFTER INSERT ON changes WHEN new.item != '' BEGIN
  INSERT INTO cache_outdated VALUES (new.item, 3) ON CONFLICT DO UPDATE SET models = 3;
  DELETE FROM cache_lines WHERE item = new.item;
  DELETE FROM cache_materials WHERE item = new.item;
END;

-- The triggers of version 9 log the item of a note on a trade. These do so for a note whose subject begins with the id
-- of an item or a partner.
CREATE TRIGGER cache_note_added AFTER INSERT ON notes
WHEN length(new.subject) >= 33 AND substr(new.subject, 1, 33) NOT GLOB '*[^0-9A-Z]*' AND new.value != '' BEGIN
  INSERT INTO changes (item) SELECT substr(new.subject, 1, 33)
    UNION SELECT item FROM trades WHERE new.kind = 'party name' AND partner = new.subject;
END;

CREATE TRIGGER cache_note_changed AFTER UPDATE OF value ON notes
WHEN length(new.subject) >= 33 AND substr(new.subject, 1, 33) NOT GLOB '*[^0-9A-Z]*' BEGIN
  INSERT INTO changes (item) SELECT substr(new.subject, 1, 33)
    UNION SELECT item FROM trades WHERE new.kind = 'party name' AND partner = new.subject;
END;

CREATE TRIGGER cache_note_removed AFTER DELETE ON notes
WHEN length(old.subject) >= 33 AND substr(old.subject, 1, 33) NOT GLOB '*[^0-9A-Z]*' BEGIN
  INSERT INTO changes (item) SELECT substr(old.subject, 1, 33)
    UNION SELECT item FROM trades WHERE old.kind = 'party name' AND partner = old.subject;
END;

-- The parts of a lot have its supplier's name too, so erasing a name empties both tables.
CREATE TRIGGER cache_supplier_erased AFTER UPDATE OF name ON trades WHEN new.purchase AND new.name = '' AND old.name != '' BEGIN
  INSERT INTO changes (item) SELECT item FROM cache_lines UNION SELECT item FROM cache_materials;
END;

CREATE TRIGGER cache_name_erased AFTER UPDATE OF value ON notes
WHEN new.value = '' AND old.value != '' AND new.kind IN ('party name', 'trade name') BEGIN
  INSERT INTO changes (item) SELECT item FROM cache_lines UNION SELECT item FROM cache_materials;
END;
