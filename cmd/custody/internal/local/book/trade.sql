-- What version 3 adds.

-- One table for sales and purchases. The event of a trade with a member is its offer, and
-- the entry is that of the acceptance.
ALTER TABLE sales RENAME TO trades;
ALTER TABLE trades RENAME COLUMN customer TO name;
ALTER TABLE trades ADD COLUMN purchase INTEGER NOT NULL DEFAULT 0;
ALTER TABLE trades ADD COLUMN partner TEXT NOT NULL DEFAULT ''; -- party id, if the other side is a member
ALTER TABLE trades ADD COLUMN part INTEGER NOT NULL DEFAULT 0;  -- micrograms, if a part of a parcel was sold
ALTER TABLE payments RENAME COLUMN sale TO trade;

-- Earlier trades with members are only on the ledger: the next sync reads every history again.
UPDATE views SET entry = 0;
UPDATE synced SET size = min(size, 1);

-- The results of requests that had an id.
CREATE TABLE requests (
  id      TEXT PRIMARY KEY,
  digest  TEXT NOT NULL,
  event   TEXT NOT NULL, -- the first one
  results TEXT NOT NULL  -- JSON
);

-- The tables below are this computer's own, and are not merged.

-- Signed requests whose outcome is not known yet, with the changes that they make to the book.
CREATE TABLE outbox (
  event   TEXT PRIMARY KEY, -- the first one
  request TEXT NOT NULL     -- JSON
);

-- Requests that the ledger refused after their sender had stopped waiting.
CREATE TABLE failures (
  item TEXT PRIMARY KEY,
  at   INTEGER NOT NULL,
  text TEXT NOT NULL
);

PRAGMA user_version = 3;
