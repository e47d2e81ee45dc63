# EXAMPLE, not legal advice. Read the regulation, and ask somebody who knows it, before
# you rely on it.
#
# Source: Regulation (EU) 833/2014, Article 3p, consolidated text of 2025-07-20. The 14th
# sanctions package (2024-06-24) exempted old stock and put off the ban on jewellery made
# in third countries until the Council decides. Later changes were not checked.
#
# Not covered: transit through Russia (paragraph 2), and laboratory-grown diamonds made in
# Russia and cut elsewhere (paragraph 4) where no record names the export from Russia.
format: custody-screen/1
name: "Example: European Union, diamonds mined in Russia, from 0.5 ct"
about: >
  Loose natural diamonds mined in Russia, also where they were cut elsewhere:
  of 1.0 ct and more from 1 March 2024, of 0.5 ct and more from 1 September 2024.
  Directly out of Russia: natural or laboratory-grown, loose or set, any size, from 1 January 2024.

evidence: stated
unknown_producer: undetermined

rules:
- id: eu-direct # Article 3p(1)
  because: diamonds of Russian origin or exported from Russia, whatever the size, from 1 January 2024
  from: 2024-01-01
  materials: [diamond]
  natures: [natural, laboratory-grown]
  customs_origin: [RU]
  exported_from: [RU]
  silence: permitted

# A stone that was mined in Russia stays of Russian origin until it is cut in another country.
- id: eu-origin # Article 3p(1)
  because: diamonds of Russian origin, whatever the size, from 1 January 2024
  from: 2024-01-01
  materials: [diamond]
  natures: [natural]
  set: loose
  customs_origin: [RU]
  processed_in: [RU]
  silence: permitted-if-mined-elsewhere
  exempt:
  - located: {not_in: [RU], before: 2024-01-01}

- id: eu-rough # Article 3p(1)
  because: rough mined in Russia is of Russian origin, whatever the size
  from: 2024-01-01
  materials: [diamond]
  natures: [natural]
  stages: [rough]
  not_hs: ["710221", "710229"] # industrial
  set: loose
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-01-01}

- id: eu-1ct # Article 3p(3), which has no end date
  because: mined in Russia, 1.0 ct and more, from 1 March 2024
  from: 2024-03-01
  materials: [diamond]
  natures: [natural]
  set: loose
  carats_from: 1.00
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-03-01}

- id: eu-half-ct # Article 3p(4)
  because: mined in Russia, 0.5 ct and more, from 1 September 2024
  from: 2024-09-01
  materials: [diamond]
  natures: [natural]
  set: loose
  carats_from: 0.50
  mined_in: [RU]
  exempt:
  - located: {not_in: [RU], before: 2024-09-01}
