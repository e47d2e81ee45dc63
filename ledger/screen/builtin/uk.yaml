# Not legal advice. Each rule names what was read for it, in full or in excerpts, or says what is unconfirmed.
# Changes after the date of a source were not checked. The keys are explained in docs/reference/screening-rules.md.
format: custody-screen/2
name: United Kingdom, all materials
reviewed: 2026-12-31
about: >
  Import restrictions on stones, pearls and metals. No import ban on Iranian gems, Venezuelan gold or Marange rough
  is known to this file.
not_covered: >-
  most sanctioned businesses, occupied Ukraine, Russian base metals, the Taliban's income from Afghanistan's gems,
  Kimberley certificates, protected species and duties

evidence: stated
recycled: stated
unknown_producer: permitted

rules:
- id: uk-direct
  because: diamonds and diamond jewelry of Russian origin or sent from Russia, of any size
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  from: 2024-01-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  customs_origin: [RU]
  exported_from: [RU]
  silence: permitted

- id: uk-grown-direct
  because: diamonds and diamond jewelry of Russian origin or sent from Russia, of any size
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  unconfirmed: that the ban on direct imports includes laboratory-grown diamonds
  from: 2024-01-01
  materials: [diamond]
  natures: [laboratory-grown]
  not_hs: ["710221", "710229"]
  customs_origin: [RU]
  exported_from: [RU]
  silence: permitted

- id: uk-origin
  because: loose diamonds of Russian origin, of any size
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  from: 2024-01-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  set: loose
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted-if-mined-elsewhere

- id: uk-grown-origin
  because: loose diamonds of Russian origin, of any size
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  unconfirmed: that the ban on direct imports includes laboratory-grown diamonds
  from: 2024-01-01
  materials: [diamond]
  natures: [laboratory-grown]
  not_hs: ["710221", "710229"]
  set: loose
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted-if-mined-elsewhere

- id: uk-rough
  because: rough that was mined in Russia is of Russian origin
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  from: 2024-01-01
  materials: [diamond]
  natures: [natural]
  stages: [rough]
  not_hs: ["710221", "710229"]
  set: loose
  mined_in: [RU]

- id: uk-grown-rough
  because: rough that was grown in Russia is of Russian origin
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  unconfirmed: that the ban on direct imports includes laboratory-grown diamonds
  from: 2024-01-01
  materials: [diamond]
  natures: [laboratory-grown]
  stages: [rough]
  not_hs: ["710221", "710229"]
  set: loose
  mined_in: [RU]

- id: uk-1ct
  because: loose diamonds mined in Russia, from 1.0 ct, wherever they were cut
  source: >
    Notice to Importers 2953, guidance on diamonds of 2024-12-18; General Trade Licence GBSAN0002 of 2024-03-01
  from: 2024-03-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  set: loose
  carats_from: 1.00
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-03-01}

- id: uk-half-ct
  because: loose diamonds mined in Russia, from 0.5 ct, wherever they were cut
  source: >
    Notice to Importers 2953, guidance on diamonds of 2024-12-18; General Trade Licence GBSAN0002 of 2024-03-01
  from: 2024-09-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  set: loose
  carats_from: 0.50
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-03-01}

- id: uk-grown
  because: loose diamonds grown in Russia, from 0.5 ct, wherever they were cut
  source: regulation 46Z16W, in General Trade Licence GBSAN0003 of 2025-04-24
  from: 2025-04-24
  materials: [diamond]
  natures: [laboratory-grown]
  set: loose
  carats_from: 0.50
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2025-04-24}

- id: uk-diamonds-via-russia
  because: banned if the goods were made in Russia or exported from there
  source: Notice to Importers 2953, guidance on diamonds of 2024-12-18
  from: 2024-01-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  processed_in: [RU]
  party_countries: [RU]
  silence: permitted
  verdict: undetermined
  exempt:
  - located: {not_in: [RU], before: 2024-01-01}

- id: uk-alrosa
  because: the producer is sanctioned
  unconfirmed: the UK's listing of Alrosa was not read
  from: 2022-03-24
  materials: [diamond]
  producers: [Alrosa]
  unknown: permitted

- id: uk-gold-route
  because: gold or gold jewelry that was refined or made in Russia
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulations 46Z11 and 46Z16A to 46Z16C
  from: 2022-07-21
  metals: [gold]
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted
  exempt:
  - located: {not_in: [RU], before: 2022-07-21}

- id: uk-gold
  because: gold mined in Russia, wherever it was refined
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulations 46Z11 and 46Z16A to 46Z16C
  from: 2022-07-21
  metals: [gold]
  set: loose
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2022-07-21}

- id: uk-gold-refiners
  because: gold of a Russian refinery
  source: >-
    Russia (Sanctions) (EU Exit) Regulations 2019, regulations 46Z11 and 46Z16A to 46Z16C;
    the names are from Reuters on the LBMA's suspensions of 2018 and 2022-03-07
  unconfirmed: whether these are all Russian refineries; their RMI ids are not listed
  from: 2022-07-21
  metals: [gold]
  producers: [Krastsvetmet, Gulidov Krasnoyarsk Non-Ferrous Metals Plant, Krasnoyarsk, Novosibirsk Refinery, Uralelectromed,
    Prioksky, Prioksky Plant of Non-Ferrous Metals, Shyolkovsky, Shyolkovsky Factory of Secondary Precious Metals,
    Moscow Special Alloys, Moscow Special Alloys Processing Plant, Ekaterinburg, Ekaterinburg Non-Ferrous Metals Processing Plant]
  unknown: permitted
  exempt:
  - located: {not_in: [RU], before: 2022-07-21}

- id: uk-gold-via-russia
  because: banned if the gold was refined or worked there
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulations 46Z11 and 46Z16A to 46Z16C
  from: 2022-07-21
  metals: [gold]
  exported_from: [RU]
  party_countries: [RU]
  silence: permitted
  verdict: undetermined
  exempt:
  - located: {not_in: [RU], before: 2022-07-21}

- id: uk-gold-jewelry
  because: banned if the piece was made in Russia; keep the evidence of where it was made
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulations 46Z11 and 46Z16A to 46Z16C
  from: 2022-10-29
  metals: [gold]
  set: jewelry
  mined_in: [RU]
  verdict: undetermined
  exempt:
  - located: {not_in: [RU], before: 2022-07-21}

- id: uk-myanmar-state
  because: Myanmar's state gem enterprise is sanctioned
  source: the Foreign Secretary's announcement of 2021-05-17
  from: 2021-05-17
  materials: [gem]
  producers: [Myanma Gems Enterprise, Myanmar Gems Enterprise]
  unknown: permitted

- id: uk-myanmar
  because: >
    a sanctioned state enterprise licenses and markets Myanmar's gems; ask when and through whom they left the country
  source: the Foreign Secretary's announcement of 2021-05-17
  from: 2021-05-17
  materials: [gem]
  natures: [natural, composite]
  mined_in: [MM]
  customs_origin: [MM]
  exported_from: [MM]
  silence: permitted
  verdict: undetermined

- id: uk-myanmar-pearl-state
  because: Myanmar's state pearl enterprise is sanctioned
  source: the Foreign Secretary's announcement of 2021-06-21, as reported by the Evening Standard
  from: 2021-06-21
  materials: [pearl]
  only_from: [MM]
  producers: [Myanmar Pearl Enterprise]
  unknown: permitted

- id: uk-myanmar-pearls
  because: Myanmar's state pearl enterprise is sanctioned; ask whether it had a share in them
  source: the Foreign Secretary's announcement of 2021-06-21, as reported by the Evening Standard
  from: 2021-06-21
  materials: [pearl]
  mined_in: [MM]
  customs_origin: [MM]
  exported_from: [MM]
  unknown: permitted
  verdict: undetermined

- id: uk-silver
  because: >-
    unwrought or semi-manufactured silver of Russia or sent from there, unless you can show that it is of another origin
    and was not sent from Russia
  source: >-
    Russia (Sanctions) (EU Exit) Regulations 2019, Chapter 4G and Schedule 3D, code 7106, text of 2022;
    SI 2023/440 moved the code to Schedule 3DA;
    the names are from Reuters on the LBMA's suspensions of 2018 and 2022-03-07
  unconfirmed: whether these are all Russian refineries
  from: 2022-06-23
  metals: [silver]
  set: loose
  not_hs: ["711311", "711411"]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  producers: [Krastsvetmet, Gulidov Krasnoyarsk Non-Ferrous Metals Plant, Krasnoyarsk, Novosibirsk Refinery, Uralelectromed,
    Prioksky, Prioksky Plant of Non-Ferrous Metals, Shyolkovsky, Shyolkovsky Factory of Secondary Precious Metals,
    Moscow Special Alloys, Moscow Special Alloys Processing Plant, Ekaterinburg, Ekaterinburg Non-Ferrous Metals Processing Plant]
  unknown: permitted

- id: uk-grown-gems
  because: >-
    loose laboratory-grown gems of Russia or sent from there, unless you can show that they are of another origin
    and were not sent from Russia
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulation 46XB and Schedule 3DA, code 7104, as inserted by SI 2023/440
  unconfirmed: later amendments of Schedule 3DA were not read
  from: 2023-04-21
  materials: [gem]
  natures: [laboratory-grown]
  set: loose
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted

- id: uk-scrap-and-articles
  because: scrap of precious metal, and its articles other than jewelry and wares, of Russian origin or sent from Russia
  source: Russia (Sanctions) (EU Exit) Regulations 2019, regulation 46XB and Schedule 3DA, codes 7112 and 7115, as inserted by SI 2023/440
  unconfirmed: later amendments of Schedule 3DA were not read
  from: 2023-04-21
  metals: [gold, silver, platinum, palladium, rhodium, iridium, ruthenium]
  hs: ["711230", "711291", "711292", "711299", "711510", "711590"]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted

- id: uk-russian-metals
  because: other precious metals and silver jewelry of Russia may be banned; ask your broker
  unconfirmed: what was added to the lists of banned Russian goods after SI 2023/440
  metals: [silver, platinum, palladium, rhodium, iridium, ruthenium]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  party_countries: [RU]
  producers: [Krastsvetmet, Gulidov Krasnoyarsk Non-Ferrous Metals Plant, Krasnoyarsk, Novosibirsk Refinery, Uralelectromed,
    Prioksky, Prioksky Plant of Non-Ferrous Metals, Shyolkovsky, Shyolkovsky Factory of Secondary Precious Metals,
    Moscow Special Alloys, Moscow Special Alloys Processing Plant, Ekaterinburg, Ekaterinburg Non-Ferrous Metals Processing Plant]
  unknown: permitted
  verdict: undetermined

- id: uk-russian-gems
  because: gems and pearls of Russia may be banned, above all laboratory-grown ones; ask your broker
  unconfirmed: what was added to the lists of banned Russian goods after SI 2023/440
  materials: [gem, pearl]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted
  verdict: undetermined

- id: uk-russian-imitations
  because: imitation and composite diamonds of Russia may be banned as synthetic stones; ask your broker
  unconfirmed: what was added to the lists of banned Russian goods after SI 2023/440
  materials: [diamond]
  natures: [imitation, composite]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted
  verdict: undetermined

- id: uk-iran-metals
  because: it may be banned if it comes from Iran's government or a business that it controls
  unconfirmed: whether the UK has restored its ban on precious metals and diamonds from Iran's government
  metals: [gold, silver, platinum, palladium, rhodium, iridium, ruthenium]
  mined_in: [IR]
  processed_in: [IR]
  customs_origin: [IR]
  exported_from: [IR]
  unknown: permitted
  verdict: undetermined

- id: uk-iran-diamonds
  because: it may be banned if it comes from Iran's government or a business that it controls
  unconfirmed: whether the UK has restored its ban on precious metals and diamonds from Iran's government
  materials: [diamond]
  mined_in: [IR]
  processed_in: [IR]
  customs_origin: [IR]
  exported_from: [IR]
  unknown: permitted
  verdict: undetermined

- id: uk-belarus-gold-route
  because: gold or gold jewelry that was refined or made in Belarus, or sent from there
  source: >-
    Republic of Belarus (Sanctions) (EU Exit) Regulations 2019, regulation 27I, text of 2025-02-20;
    SI 2023/616, regulations 7 and 9
  unconfirmed: Schedule 2J, which has the tariff codes of gold and gold jewelry, was not read
  from: 2023-06-09
  metals: [gold]
  processed_in: [BY]
  customs_origin: [BY]
  exported_from: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2023-06-09}

- id: uk-belarus-gold
  because: gold mined in Belarus, wherever it was refined
  source: >-
    Republic of Belarus (Sanctions) (EU Exit) Regulations 2019, regulation 27I, text of 2025-02-20;
    SI 2023/616, regulations 7 and 9
  unconfirmed: Schedule 2J, which has the tariff codes of gold and gold jewelry, was not read
  from: 2023-06-09
  metals: [gold]
  set: loose
  mined_in: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2022-07-21}

- id: uk-other-gold
  because: gold of Belarus may also be banned in jewelry that was made elsewhere, or if it left before the ban; ask your broker
  source: >-
    Republic of Belarus (Sanctions) (EU Exit) Regulations 2019, regulation 27I, text of 2025-02-20;
    SI 2023/616, regulations 7 and 9
  unconfirmed: Schedule 2J, which has the tariff codes of gold and gold jewelry, was not read
  metals: [gold]
  mined_in: [BY]
  processed_in: [BY]
  customs_origin: [BY]
  exported_from: [BY]
  unknown: permitted
  verdict: undetermined

- id: uk-other-diamonds
  because: diamonds of Belarus may be banned; ask your broker
  source: Republic of Belarus (Sanctions) (EU Exit) Regulations 2019, regulation 27I, text of 2025-02-20, which does not name diamonds
  unconfirmed: the schedules that define its goods, and later amendments, were not read
  materials: [diamond]
  mined_in: [BY]
  processed_in: [BY]
  customs_origin: [BY]
  exported_from: [BY]
  unknown: permitted
  verdict: undetermined

- id: uk-north-korea
  because: goods that originate in North Korea or are sent from there may be banned; ask your broker
  source: Notice to Importers 2945 of 2021-07-01
  unconfirmed: the lists of banned North Korean goods were not read
  mined_in: [KP]
  processed_in: [KP]
  customs_origin: [KP]
  exported_from: [KP]
  unknown: permitted
  verdict: undetermined
