--
-- To load the CSV files, run this in their folder: sqlite3 ledger.db ".read schema.sql"
--
-- Times are in UTC. An unknown weight or count is NULL, and an absent text is ''.
-- "weight" is "micrograms" in "unit": ct or g. Add up micrograms, because those sums are exact.
-- A text that a spreadsheet could take for a formula has an apostrophe before it.
.bail on
BEGIN;

CREATE TABLE events ( -- one row for each entry of the ledger
  entry INTEGER PRIMARY KEY,
  recorded_at TEXT,   -- by the ledger's clock
  occurred_at TEXT,   -- as the signer states it
  type TEXT,          -- such as item_register, offer or accept; genesis, handover, activation and recovery have no party
  detail TEXT,        -- the acquisition, process, mode, kind, reason, ground, authority or outcome
  party TEXT REFERENCES parties, -- who signed
  other_parties TEXT, -- the other parties that the event names
  from_country TEXT,  -- of a border crossing
  country TEXT,       -- where the goods went, or were worked
  event TEXT,         -- the event's id
  refers_to TEXT      -- the id of the event that this one answers, withdraws, reviews, ends or relies on
);

CREATE TABLE parties ( -- as they are after the last entry
  party TEXT PRIMARY KEY,
  role TEXT,
  public_name TEXT, -- only associations and accredited issuers have one
  country TEXT,
  admitted_entry INTEGER REFERENCES events,
  sponsors TEXT,    -- associations, including those that have suspended the party or left the ledger
  suspended INTEGER -- 1 if every sponsor has suspended the party
);

CREATE TABLE transfers ( -- completed ones; offers and changes of shares are in events
  entry INTEGER PRIMARY KEY REFERENCES events,
  recorded_at TEXT,
  type TEXT,       -- accept or reclaim between members; release, reenter or repair with somebody outside
  mode TEXT,       -- such as sale, memo or return; 'never left' voids a release
  from_party TEXT, -- a party, or 'outside'
  to_party TEXT,
  moves_custody INTEGER,
  moves_title INTEGER,
  item TEXT,       -- what arrived; a part of a lot is a new item
  micrograms INTEGER, weight REAL, unit TEXT
);

CREATE TABLE item_versions ( -- an item as it is after each entry that names or changes it
  entry INTEGER REFERENCES events,
  item TEXT,
  lineage TEXT,     -- 'made' if this entry made the item, 'source' if this entry made items from it
  status TEXT,      -- live, consumed, voided or destroyed
  holder TEXT,      -- a party, or 'outside'; empty while the item is set in a piece
  owner TEXT,       -- the managing owner, written like the holder
  shares TEXT,      -- party:parts for each of several owners
  set_in TEXT,      -- the piece that the item is set in
  material TEXT,    -- empty for a piece
  form TEXT,
  count INTEGER,
  micrograms INTEGER, weight REAL, unit TEXT, -- gross
  outside_ids TEXT, -- such as the numbers of reports and bars
  flags TEXT,       -- lost, stolen, damaged, disputed, on-hold; for recalls, see the view recalled_goods
  report_numbers TEXT, -- those outside ids that are a laboratory's report or inscription
  PRIMARY KEY (item, entry)
);

CREATE TABLE contents ( -- what each version of an item consists of, including the items that are set in it
  entry INTEGER REFERENCES events,
  item TEXT,
  part TEXT,       -- the set item that this row is about, if any
  line INTEGER,    -- the line of the bill that this row is about, or 0
  material TEXT,
  metal TEXT,      -- an alloy has a row for each metal
  species TEXT,
  nature TEXT,
  stage TEXT,
  treatments TEXT, -- AGTA codes
  micrograms INTEGER, weight REAL, unit TEXT
);

CREATE TABLE origins ( -- the recorded origin of those contents; for later answers and findings, see the view goods_by_country
  entry INTEGER REFERENCES events,
  item TEXT,
  part TEXT,
  line INTEGER,
  material TEXT,  -- empty for the parts that a piece's bill leaves out
  metal TEXT,
  kind TEXT,      -- such as mined, recycled or unknown
  countries TEXT, -- every possible country, such as 'BW CA'
  mine TEXT,
  producer TEXT,
  refiner TEXT,
  micrograms INTEGER, weight REAL, unit TEXT -- a reweighing does not change these
);

CREATE TABLE documents ( -- as filed; a withdrawal, review or dismissal is a later event that refers to the filing
  entry INTEGER PRIMARY KEY REFERENCES events,
  item TEXT,
  part TEXT,
  line INTEGER,
  kind TEXT,
  own INTEGER,    -- 1 if the filer issued the document, 0 for a copy
  issuer TEXT,    -- of a copy; issuer and number are empty if they were filed as hashes
  number TEXT,
  country TEXT,   -- of the issuing authority
  issued_at TEXT,
  expires_at TEXT,
  claims TEXT,    -- each with its level of evidence, as the filer states it
  countries TEXT, -- the origin, producer and treatments that the document states
  producer TEXT,
  treatments TEXT,
  micrograms INTEGER, weight REAL, unit TEXT, -- how much of the document's quantity this item draws
  sha256 TEXT     -- of the document's file
);

CREATE TABLE links ( -- every way in which the history of an item includes the history of another
  entry INTEGER REFERENCES events,
  item TEXT,
  source TEXT,
  how TEXT,        -- a process such as cut or melt; part of a lot; set in the item; earlier record of a trade-in; same number
  line INTEGER,    -- the line of the source's bill that the item was taken from, or 0
  same_lot INTEGER -- 1 if the item comes from this source alone, and was not melted
);

CREATE TABLE statements ( -- what any record or document says of an item, even if it was corrected or withdrawn since
  entry INTEGER REFERENCES events,
  item TEXT,
  material TEXT, -- empty for a whole piece, a place and a number
  topic TEXT,    -- origin: a country where the goods were mined, grown or recycled
                 -- place: a country where they were worked or documented, that they left, or their customs origin
                 -- name: a producer or refiner. document: the hash of a file. report number, other number
                 -- recall: the id of the recalled item, which may be a piece around this item
  value TEXT
);

CREATE TABLE backing ( -- when a recorded origin began to need a document, and when the origin got one
  entry INTEGER REFERENCES events,
  item TEXT,
  line INTEGER,
  has_document INTEGER -- 1 if the entry files somebody else's document that bears out the whole origin
);

CREATE TABLE recalls ( -- as issued; an event of the type dismiss lifts a recall
  entry INTEGER REFERENCES events,
  ground TEXT,
  recalled TEXT, -- an item, the hash of a document, or the name of a producer or refiner
  topic TEXT,    -- with value, the statements that the recall covers; a name has a row for each spelling
  value TEXT
);

.import --csv --skip 1 events.csv events
.import --csv --skip 1 parties.csv parties
.import --csv --skip 1 transfers.csv transfers
.import --csv --skip 1 item_versions.csv item_versions
.import --csv --skip 1 contents.csv contents
.import --csv --skip 1 origins.csv origins
.import --csv --skip 1 documents.csv documents
.import --csv --skip 1 links.csv links
.import --csv --skip 1 statements.csv statements
.import --csv --skip 1 backing.csv backing
.import --csv --skip 1 recalls.csv recalls

UPDATE item_versions SET count = NULL WHERE count = '';
UPDATE item_versions SET micrograms = NULL, weight = NULL WHERE micrograms = '';
UPDATE transfers SET micrograms = NULL, weight = NULL WHERE micrograms = '';
UPDATE contents SET micrograms = NULL, weight = NULL WHERE micrograms = '';
UPDATE origins SET micrograms = NULL, weight = NULL WHERE micrograms = '';
UPDATE documents SET micrograms = NULL, weight = NULL WHERE micrograms = '';

CREATE INDEX events_by_party ON events (party);
CREATE INDEX item_versions_by_entry ON item_versions (entry);
CREATE INDEX contents_by_version ON contents (entry, item);
CREATE INDEX origins_by_version ON origins (entry, item);
CREATE INDEX statements_by_value ON statements (topic, value, entry);

-- Goods may be those that had their report number before, or that had their other number and were voided.
INSERT INTO links
  WITH numbered AS (
    SELECT *, max(iif(topic = 'report number' OR item IN (SELECT item FROM item_versions WHERE status = 'voided'), entry, NULL))
      OVER (PARTITION BY topic, value ORDER BY entry RANGE BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
    FROM statements WHERE topic IN ('report number', 'other number')
  )
  SELECT DISTINCT later.entry, later.item, earlier.item, 'same number', 0, 0
  FROM numbered later JOIN statements earlier USING (topic, value)
  WHERE earlier.entry = before AND earlier.item != later.item;
CREATE INDEX links_by_item ON links (item);
CREATE INDEX links_by_source ON links (source);
COMMIT;
