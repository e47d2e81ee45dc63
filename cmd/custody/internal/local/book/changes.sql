-- What version 9 adds.

-- The items whose rows or trades have changed lately; model.sql follows them.
-- An empty item stands for a note or filing. It is this computer's own, and is not merged.
CREATE TABLE changes (
  serial INTEGER PRIMARY KEY,
  item   TEXT NOT NULL
);

CREATE TRIGGER changes_trimmed AFTER INSERT ON changes WHEN new.serial % 1000 = 0 BEGIN
  DELETE FROM changes WHERE serial < new.serial - 1000;
END;

PRAGMA user_version = 9;
