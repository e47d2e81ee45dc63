# Not legal advice. Each rule names what was read for it, in full or in excerpts, or says what is unconfirmed.
# Changes after the date of a source were not checked. The keys are explained in docs/reference/screening-rules.md.
format: custody-screen/2
name: European Union, all materials
reviewed: 2026-12-31
about: >
  Import restrictions on stones, pearls and metals. No import ban on Iranian gems, Venezuelan gold or Marange rough
  is known to this file.
not_covered: >-
  most sanctioned businesses, occupied Ukraine, transit through Russia or Belarus that the record does not show, Russian base metals,
  the Taliban's income from Afghanistan's gems, due diligence on conflict minerals, Kimberley certificates, protected species and duties

evidence: stated
recycled: stated
unknown_producer: permitted

rules:
- id: eu-direct
  because: diamonds and diamond jewelry of Russian origin or sent from Russia, of any size
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-01-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  customs_origin: [RU]
  exported_from: [RU]
  silence: permitted

- id: eu-origin
  because: loose diamonds of Russian origin, of any size
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-01-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  set: loose
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted-if-mined-elsewhere
  exempt:
  - located: {not_in: [RU], before: 2024-01-01}

- id: eu-rough
  because: rough that was mined or grown in Russia is of Russian origin
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-01-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  stages: [rough]
  not_hs: ["710221", "710229"]
  set: loose
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-01-01}

- id: eu-1ct
  because: loose diamonds mined in Russia, from 1.0 ct, wherever they were cut
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-03-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  set: loose
  carats_from: 1.00
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-03-01}

- id: eu-half-ct
  because: loose diamonds mined in Russia, from 0.5 ct, wherever they were cut
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-09-01
  materials: [diamond]
  natures: [natural]
  not_hs: ["710221", "710229"]
  set: loose
  carats_from: 0.50
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-09-01}

- id: eu-grown
  because: loose diamonds grown in Russia, from 0.5 ct, wherever they were cut
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
  from: 2024-09-01
  materials: [diamond]
  natures: [laboratory-grown]
  set: loose
  carats_from: 0.50
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-09-01}

- id: eu-diamonds-via-russia
  because: banned if the goods were made in Russia or exported from there
  source: Regulation (EU) 833/2014, Article 3p, text of 2025-07-20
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

- id: eu-alrosa
  because: the producer is sanctioned
  source: the Council's listing of 2024-01-03, as reported by Interfax
  from: 2024-01-03
  materials: [diamond]
  producers: [Alrosa]
  unknown: permitted

- id: eu-gold-route
  because: gold or gold jewelry that was refined or made in Russia
  source: the European Commission's notice of 2022-07-21; Kelley Drye's report on the seventh package
  from: 2022-07-22
  metals: [gold]
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted
  exempt:
  - located: {not_in: [RU], before: 2022-07-22}

- id: eu-gold
  because: gold mined in Russia, wherever it was refined
  source: the European Commission's notice of 2022-07-21; Kelley Drye's report on the seventh package
  from: 2022-07-22
  metals: [gold]
  set: loose
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2022-07-22}

- id: eu-gold-refiners
  because: gold of a Russian refinery
  source: >-
    the European Commission's notice of 2022-07-21; Kelley Drye's report on the seventh package;
    the names are from Reuters on the LBMA's suspensions of 2018 and 2022-03-07
  unconfirmed: whether these are all Russian refineries; their RMI ids are not listed
  from: 2022-07-22
  metals: [gold]
  producers: [Krastsvetmet, Gulidov Krasnoyarsk Non-Ferrous Metals Plant, Krasnoyarsk, Novosibirsk Refinery, Uralelectromed,
    Prioksky, Prioksky Plant of Non-Ferrous Metals, Shyolkovsky, Shyolkovsky Factory of Secondary Precious Metals,
    Moscow Special Alloys, Moscow Special Alloys Processing Plant, Ekaterinburg, Ekaterinburg Non-Ferrous Metals Processing Plant]
  unknown: permitted
  exempt:
  - located: {not_in: [RU], before: 2022-07-22}

- id: eu-gold-via-russia
  because: banned if the gold was refined or worked there
  source: the European Commission's notice of 2022-07-21; Kelley Drye's report on the seventh package
  from: 2022-07-22
  metals: [gold]
  exported_from: [RU]
  party_countries: [RU]
  silence: permitted
  verdict: undetermined
  exempt:
  - located: {not_in: [RU], before: 2022-07-22}

- id: eu-gold-jewelry
  because: banned if the piece was made in Russia, and perhaps if it was made elsewhere; ask your broker
  source: the European Commission's notice of 2022-07-21; Kelley Drye's report on the seventh package
  unconfirmed: whether the ban covers jewelry made of Russian gold in a third country
  from: 2022-07-22
  metals: [gold]
  set: jewelry
  mined_in: [RU]
  verdict: undetermined
  exempt:
  - located: {not_in: [RU], before: 2022-07-22}

- id: eu-myanmar-state
  because: Myanmar's state gem enterprise is sanctioned
  source: the Council's listing of 2021-06-21, as reported by CNA
  from: 2021-06-21
  materials: [gem]
  producers: [Myanma Gems Enterprise, Myanmar Gems Enterprise]
  unknown: permitted

- id: eu-myanmar
  because: >
    a sanctioned state enterprise licenses and markets Myanmar's gems; ask when and through whom they left the country
  source: the Council's listing of 2021-06-21, as reported by CNA
  from: 2021-06-21
  materials: [gem]
  natures: [natural, composite]
  mined_in: [MM]
  customs_origin: [MM]
  exported_from: [MM]
  silence: permitted
  verdict: undetermined

- id: eu-grown-gems
  because: >-
    loose laboratory-grown gems of Russia or sent from there, unless you can show that they are of another origin
    and were not sent from Russia
  source: Regulation (EU) 833/2014, Annex XXI, code 7104, text of 2022-12-04
  unconfirmed: the wording of the ban in Article 3i, and the day on which it began, were not read
  from: 2022-10-07
  materials: [gem]
  natures: [laboratory-grown]
  set: loose
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted

- id: eu-silver
  because: >-
    unwrought or semi-manufactured silver of Russia or sent from there, unless you can show that it is of another origin
    and was not sent from Russia
  source: >-
    Regulation (EU) 833/2014, Annex XXI, code 7106, text of 2022-12-04;
    the names are from Reuters on the LBMA's suspensions of 2018 and 2022-03-07
  unconfirmed: the wording of the ban in Article 3i, and the day on which it began, were not read
  from: 2022-04-09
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

- id: eu-scrap-and-articles
  because: scrap of precious metal, and its articles other than jewelry and wares, of Russian origin or sent from Russia
  source: Regulation (EU) 833/2014, Annex XXI, codes 7112 and 7115, text of 2022-12-04
  unconfirmed: the wording of the ban in Article 3i, and the day on which it began, were not read
  from: 2022-10-07
  metals: [gold, silver, platinum, palladium, rhodium, iridium, ruthenium]
  hs: ["711230", "711291", "711292", "711299", "711510", "711590"]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted

- id: eu-russian-metals
  because: other precious metals and silver jewelry of Russia may be banned; ask your broker
  unconfirmed: what was added to Annex XXI of Regulation (EU) 833/2014 after 2022-12-04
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

- id: eu-russian-gems
  because: gems and pearls of Russia may be banned, above all laboratory-grown ones; ask your broker
  unconfirmed: what was added to Annex XXI of Regulation (EU) 833/2014 after 2022-12-04
  materials: [gem, pearl]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted
  verdict: undetermined

- id: eu-russian-imitations
  because: imitation and composite diamonds of Russia may be banned as synthetic stones; ask your broker
  unconfirmed: what was added to Annex XXI of Regulation (EU) 833/2014 after 2022-12-04
  materials: [diamond]
  natures: [imitation, composite]
  mined_in: [RU]
  processed_in: [RU]
  customs_origin: [RU]
  exported_from: [RU]
  unknown: permitted
  verdict: undetermined

- id: eu-iran-metals
  because: it may be banned if it comes from Iran's government or a business that it controls
  source: Regulation (EU) 2025/1975, as reported by Crowell & Moring, 2025-10-07
  unconfirmed: the article on buying precious metals and diamonds from Iran was not read
  metals: [gold, silver, platinum, palladium, rhodium, iridium, ruthenium]
  mined_in: [IR]
  processed_in: [IR]
  customs_origin: [IR]
  exported_from: [IR]
  unknown: permitted
  verdict: undetermined

- id: eu-iran-diamonds
  because: it may be banned if it comes from Iran's government or a business that it controls
  source: Regulation (EU) 2025/1975, as reported by Crowell & Moring, 2025-10-07
  unconfirmed: the article on buying precious metals and diamonds from Iran was not read
  materials: [diamond]
  mined_in: [IR]
  processed_in: [IR]
  customs_origin: [IR]
  exported_from: [IR]
  unknown: permitted
  verdict: undetermined

- id: eu-belarus-gold-route
  because: gold or gold jewelry that was refined or made in Belarus
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  metals: [gold]
  processed_in: [BY]
  customs_origin: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2024-07-01}

- id: eu-belarus-gold
  because: unset gold that was mined in Belarus
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  metals: [gold]
  set: loose
  mined_in: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2024-07-01}

- id: eu-belarus-diamonds
  because: diamonds and diamond jewelry of Belarusian origin
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  customs_origin: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2024-07-01}

- id: eu-belarus-sent
  because: diamonds and diamond jewelry that were sent from or through Belarus, wherever they were mined
  source: Regulation (EU) 2024/1865, recital 7
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  exported_from: [BY]
  unknown: permitted

- id: eu-belarus-cut
  because: loose diamonds that were cut in Belarus are of Belarusian origin
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  set: loose
  processed_in: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2024-07-01}

- id: eu-belarus-rough
  because: rough that was mined or grown in Belarus is of Belarusian origin
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  from: 2024-07-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  not_hs: ["710221", "710229"]
  stages: [rough]
  set: loose
  mined_in: [BY]
  unknown: permitted
  exempt:
  - located: {not_in: [BY], before: 2024-07-01}

- id: eu-other-gold
  because: gold may also be banned if it was only sent from Belarus, or was made into jewelry elsewhere; ask your broker
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  metals: [gold]
  mined_in: [BY]
  processed_in: [BY]
  customs_origin: [BY]
  exported_from: [BY]
  unknown: permitted
  verdict: undetermined

- id: eu-other-diamonds
  because: other diamonds that have been in Belarus may be banned too; ask your broker
  source: Regulation (EU) 2024/1865, as reported by Schneider Group, 2024-07-04, and by Gaston Schul
  unconfirmed: the regulation's articles and its lists of tariff codes were not read
  materials: [diamond]
  party_countries: [BY]
  mined_in: [BY]
  processed_in: [BY]
  customs_origin: [BY]
  exported_from: [BY]
  unknown: permitted
  verdict: undetermined

- id: eu-north-korea-stones
  because: stones, pearls and their jewelry may not come from North Korea, even indirectly
  source: Regulation (EU) 2017/1509, Articles 3 and 10, and Annex VIII, point 10
  materials: [diamond, gem, pearl]
  natures: [natural, laboratory-grown, cultured, composite]
  processed_in: [KP]
  customs_origin: [KP]
  exported_from: [KP]
  unknown: permitted

- id: eu-north-korea-metals
  because: precious metals and their jewelry may not come from North Korea, even indirectly
  source: Regulation (EU) 2017/1509, Articles 3 and 10, and Annex VIII, point 10
  metals: [gold, silver, platinum, palladium, rhodium, iridium, ruthenium]
  processed_in: [KP]
  customs_origin: [KP]
  exported_from: [KP]
  unknown: permitted

- id: eu-north-korea
  because: most materials from North Korea are banned, also if they come indirectly; ask your broker
  source: Regulation (EU) 2017/1509, Articles 3 and 10, and Annex VIII, point 10
  mined_in: [KP]
  processed_in: [KP]
  customs_origin: [KP]
  exported_from: [KP]
  unknown: permitted
  verdict: undetermined

- id: eu-sudan-gold
  because: gold that left Sudan after 2026-07-15 is reported to be banned; ask your broker
  unconfirmed: Regulation (EU) 2026/1724 is known only from one secondhand account
  from: 2026-07-15
  metals: [gold]
  mined_in: [SD]
  processed_in: [SD]
  customs_origin: [SD]
  exported_from: [SD]
  unknown: permitted
  verdict: undetermined
