-- What version 6 adds.

-- The copy of the ledger's offers to and by the party. Other computers get it through notes; see offer.go.
-- Manifests, and all else on shipments that the ledger cannot tell, are notes.
CREATE TABLE offers (
  event       TEXT PRIMARY KEY,
  shipment    TEXT NOT NULL,
  item        TEXT NOT NULL,
  entry       INTEGER NOT NULL,
  at          INTEGER NOT NULL,
  signed      BLOB NOT NULL,              -- the event
  outcome     TEXT NOT NULL DEFAULT '',   -- see Outcome
  answered_at INTEGER NOT NULL DEFAULT 0,
  received    TEXT NOT NULL DEFAULT '',   -- the item that the receiver got
  filled      INTEGER NOT NULL DEFAULT 0, -- 1: the manifest's values are in the book
  kept_here   INTEGER NOT NULL DEFAULT 0  -- 1: this computer agreed to buy the memo goods
);
CREATE INDEX offers_by_shipment ON offers (shipment);
CREATE INDEX offers_by_item ON offers (item);

-- Earlier offers are only on the ledger: the next sync reads every history again.
UPDATE views SET entry = 0;
UPDATE synced SET size = min(size, 1);

PRAGMA user_version = 6;
