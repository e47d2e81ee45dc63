
-- The views answer the usual questions from the tables above. A view may name more goods than 'custody show' does,
-- because it follows every link and believes every statement. So check the goods that matter with that command.

-- Each item as it is after the last entry.
CREATE VIEW items AS
  SELECT * FROM item_versions v WHERE entry = (SELECT max(entry) FROM item_versions WHERE item = v.item);

-- The goods that exist now. An item that is set in a piece has the holder and the owner of the outermost piece.
CREATE VIEW goods AS
  WITH RECURSIVE whole(item, set_in, outermost, holder, owner) AS (
    SELECT item, set_in, item, holder, owner FROM items WHERE status = 'live' AND set_in = ''
    UNION
    SELECT source, whole.item, outermost, holder, owner
    FROM whole JOIN links ON links.item = whole.item AND how = 'set'
    WHERE (SELECT set_in FROM item_versions WHERE item = source ORDER BY entry DESC LIMIT 1) = whole.item
  )
  SELECT item, set_in, holder, owner,
    (SELECT holder FROM item_versions WHERE item = outermost AND holder NOT IN ('', 'outside') ORDER BY entry DESC LIMIT 1) AS last_member,
    iif(holder = 'outside', -- the country that the goods were released to
      (SELECT country FROM item_versions JOIN events USING (entry) WHERE item = outermost AND type = 'release' ORDER BY entry DESC LIMIT 1),
      (SELECT country FROM parties WHERE party = holder)) AS holder_country
  FROM whole;

-- The same goods as a report describes them. The weight is gross, so that of a piece includes the items set in it.
-- Goods whose record has no report number have the numbers of their grading reports.
CREATE VIEW described_goods AS
  WITH graded(item, numbers) AS MATERIALIZED (
    SELECT item, group_concat(number, '; ') FROM (
      SELECT DISTINCT iif(part = '', item, part) AS item, issuer || iif(issuer = '', '', ' ') || number AS number
      FROM standing_documents WHERE kind = 'grading report' AND number != ''
    ) GROUP BY item
  )
  SELECT goods.*, coalesce(nullif(report_numbers, ''), numbers, '') AS report_numbers,
    material, form, count, micrograms, weight, unit, entry AS last_entry
  FROM goods JOIN items USING (item) LEFT JOIN graded USING (item);

-- Each country and each recall that is stated of an item, of what the item came from, or of other goods of its lot.
CREATE VIEW reach AS
  WITH RECURSIVE
  amended(item) AS MATERIALIZED (SELECT item FROM events JOIN item_versions USING (entry) WHERE type = 'amend'),
  placed(item, value) AS ( -- the places of a piece count for whatever is set in the piece
    SELECT item, value FROM statements WHERE topic = 'place'
    UNION
    SELECT links.item, value FROM placed JOIN links ON source = placed.item AND same_lot
    UNION
    SELECT source, value FROM placed JOIN links ON links.item = placed.item AND how = 'set'
  ),
  stated(item, material, topic, value, of_lot) AS (
    SELECT item, '', 'place', value, 0 FROM placed
    UNION
    SELECT item, material, topic, value, 1 FROM statements JOIN events USING (entry)
    WHERE topic = 'origin' OR topic = 'place' AND type IN ('amend', 'correct')
    UNION
    SELECT item, material, 'recall', recalls.entry, topic = 'name'
    FROM recalls JOIN statements USING (topic, value) JOIN events ON events.entry = recalls.entry
    WHERE event NOT IN (SELECT refers_to FROM events WHERE type = 'dismiss')
    UNION -- what is true of one share of a lot may be true of the whole lot
    SELECT source, iif(item IN amended, '', material), topic, value, 1 FROM stated JOIN links USING (item) WHERE of_lot AND same_lot
  ),
  passed(item, material, topic, value) AS (
    SELECT item, material, topic, value FROM stated
    UNION -- an amendment or a new registration may give the goods another material
    SELECT links.item, iif(how IN ('earlier record', 'same number') OR source IN amended, '', material), topic, value
    FROM passed JOIN links ON source = passed.item
    WHERE line = 0 OR material = '' OR source IN amended
      OR material = (SELECT material FROM item_versions WHERE item = links.item AND entry = links.entry)
  )
  SELECT DISTINCT item, topic, value FROM passed;

-- Which goods may come from a country? stated_as is 'origin' or 'place', like the topic of a statement.
-- certainty is empty for a place. For an origin, it says how today's record of the goods names the country:
--   certain: as the only country of all of the goods
--   in part: as the only country of a part of the goods, such as one stone of a ring
--   reported: not so, but a standing document on the goods or on a part, such as a supplier's answer, names only this country
--   possible: as one of several countries, or not at all, if only another document or an earlier record names the country
-- recorded_origin is that record, such as 'diamond BW or RU 1.01 ct; gold recycled 3.0 g'.
CREATE VIEW goods_by_country AS
  WITH reported(item, country) AS MATERIALIZED (
    SELECT item, countries FROM standing_documents UNION SELECT part, countries FROM standing_documents
  )
  SELECT value AS country, topic AS stated_as, described_goods.*,
    iif(topic = 'place', '', (
      SELECT CASE
        WHEN min(countries = value) THEN 'certain'
        WHEN max(countries = value) THEN 'in part'
        WHEN (reach.item, value) IN reported THEN 'reported'
        ELSE 'possible' END
      FROM origins WHERE entry = last_entry AND origins.item = reach.item
    )) AS certainty,
    (
      SELECT group_concat(
        coalesce(nullif(metal, ''), nullif(material, ''), 'unlisted parts') || ' ' ||
        iif(countries = '', kind, replace(countries, ' ', ' or ')) || coalesce(' ' || weight || ' ' || unit, ''), '; ')
      FROM origins WHERE entry = last_entry AND origins.item = reach.item
    ) AS recorded_origin
  FROM reach JOIN described_goods USING (item) WHERE topic != 'recall';

-- Which goods may come from anywhere? Each row is a part whose record names no country, and has the weight of that part.
-- Its kind may be known, such as recycled. A set item has its own rows, so the weights can be added up.
-- reported_countries has what standing documents on that part say, such as a supplier's answer.
CREATE VIEW unknown_origins AS
  WITH reported(item, line, reported_countries) AS MATERIALIZED (
    SELECT iif(part = '', item, part), line, group_concat(DISTINCT countries) FROM standing_documents WHERE countries != '' GROUP BY 1, 2
  )
  SELECT g.item, set_in, holder, owner, last_member, holder_country, report_numbers,
    origins.line, origins.material, metal, kind, origins.micrograms, origins.weight, origins.unit,
    coalesce(reported_countries, '') AS reported_countries
  FROM described_goods g JOIN origins ON entry = last_entry AND origins.item = g.item
    LEFT JOIN reported ON reported.item = g.item AND reported.line = origins.line
  WHERE part = '' AND countries = '';

-- Whom does a recall concern? A recall that was lifted has no rows.
CREATE VIEW recalled_goods AS
  SELECT DISTINCT entry AS recall, ground, recalled, goods.*
  FROM reach JOIN goods USING (item) JOIN recalls ON entry = reach.value WHERE reach.topic = 'recall';

-- The documents that were not withdrawn, denied or dismissed, and are no copy of a forged or denied file. Nobody who
-- filed or reviewed them has lost an accreditation for cause. A document whose number was reused stays here.
CREATE VIEW standing_documents AS
  WITH revoked(party) AS MATERIALIZED (SELECT other_parties FROM events WHERE type = 'accredit_revoke' AND detail = 'for cause'),
  ended(event, is_false) AS MATERIALIZED (
    SELECT refers_to, detail IN ('forged', 'denied') FROM events
    WHERE type IN ('attest_withdraw', 'dismiss') OR type = 'attest_review' AND (detail = 'denied' OR party IN revoked)
  )
  SELECT documents.* FROM documents JOIN events USING (entry)
  WHERE event NOT IN (SELECT event FROM ended) AND party NOT IN revoked
    AND sha256 NOT IN (SELECT sha256 FROM documents JOIN events USING (entry) WHERE event IN (SELECT event FROM ended WHERE is_false));

-- Which origins rest on no document? A document on the rough counts for its stones, and a mix needs one for each input.
-- The view lists recorded origins, so it leaves out the unknown ones. A set item has its own rows.
CREATE VIEW undocumented_origins AS
  WITH RECURSIVE
  documented AS MATERIALIZED (SELECT entry, item, line FROM backing WHERE has_document AND entry IN (SELECT entry FROM standing_documents)),
  bare(item, line, since) AS (
    SELECT item, line, entry FROM backing WHERE NOT has_document
    UNION
    SELECT links.item, iif(same_lot AND links.line = 0, bare.line, 0), entry FROM bare JOIN links ON source = bare.item
    WHERE how NOT IN ('set', 'earlier record', 'same number') AND entry > since AND links.line IN (0, bare.line)
      AND NOT EXISTS (SELECT 1 FROM documented d WHERE d.item = bare.item AND d.line = bare.line AND d.entry BETWEEN since AND links.entry)
  ),
  open(item, line) AS (
    SELECT DISTINCT item, line FROM bare
    WHERE NOT EXISTS (SELECT 1 FROM documented d WHERE d.item = bare.item AND d.line = bare.line AND d.entry > since)
  )
  SELECT goods.*, line, material, metal, kind, countries, producer, refiner, micrograms, weight, unit
  FROM open JOIN goods USING (item) JOIN origins USING (item, line)
  WHERE entry = (SELECT max(entry) FROM item_versions WHERE item = open.item) AND part = '' AND kind != 'unknown';

-- How often did goods change owners? A sale counts for the items that were set in the piece, and for the goods that were
-- later divided or cut from the item. A merge or a melt begins a new count, and a voided sale does not count.
CREATE VIEW owner_changes AS
  WITH RECURSIVE sold(item, entry) AS (
    SELECT item, entry FROM (SELECT *, lead(mode) OVER (PARTITION BY item ORDER BY entry) AS next_mode FROM transfers)
    WHERE moves_title AND mode != 'never left' AND next_mode IS NOT 'never left'
    UNION
    SELECT source, sold.entry FROM sold JOIN links ON links.item = sold.item AND how = 'set'
    WHERE (SELECT set_in FROM item_versions WHERE item = source AND entry <= sold.entry ORDER BY entry DESC LIMIT 1) = sold.item
    UNION
    SELECT links.item, sold.entry FROM sold JOIN links ON source = sold.item AND same_lot AND links.entry > sold.entry
  )
  SELECT goods.*, coalesce(changes, 0) AS changes FROM goods LEFT JOIN (SELECT item, count(*) AS changes FROM sold GROUP BY item) USING (item);
