# EXAMPLE, not legal advice. The countries show how a list is written; the companies
# are made up and the list says nothing about anybody.
format: custody-screen/1
name: "Example: a list of countries, owners and a state's companies"
about: >
  Nothing of any material that was mined in one of the countries, by a company that one
  of the owners has, or by a producer that a state has by majority. Gold that is
  recycled needs at least a document that says so.

evidence: documented
recycled: documented
reentry: number matched
unknown_producer: undetermined

# From what share on somebody owns a company, alone or with other listed ones.
owner_percent: 50

# Who owns whom, as far as you know. What is missing to 100 percent may be anybody's, and
# so may a producer that is not named here. An owner without a row of its own, such as
# the savings fund, is one that you know and do not list.
companies:
- name: Sample Alluvial Mining
  owners:
  - {name: Sample Holding, percent: 40}
  - {name: Sample River Trust, percent: 60}
- name: Sample Holding
  owners:
  - {name: Sample Guard Services, percent: 75}
  - {name: Sample Savings Fund, percent: 25}
- name: Sample River Trust
  owners:
  - {name: Sample Savings Fund, percent: 100}

rules:
- id: countries
  because: mined in a country of the list
  mined_in: [CF, IR, VE, ZW]

- id: owners
  because: produced by a company that a listed owner has
  owners: [Sample Guard Services]

- id: state
  because: produced by a company of which a state has the majority
  materials: [metal]
  metals: [gold]
  state_owned: majority

- id: came-from
  because: exported from, or held in, a country of the list
  party_countries: [CF, IR, VE]
  exported_from: [CF, IR, VE]
  silence: permitted
