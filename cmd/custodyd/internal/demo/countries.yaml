# Made up for the demo; no legal advice. Copy and change one of ledger/screen/builtin.
format: custody-screen/1
name: "The demo's list of countries"
about: >
  Nothing that was mined in a country of the list. What is called recycled needs at
  least a document that says so.
recycled: documented
unknown_producer: permitted
rules:
- id: countries
  because: mined in a country of the list
  mined_in: [RU, VE]
