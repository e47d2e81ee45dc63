// Package paper groups the documents that leave the business: declarations, certificates and labels, the forms of the
// trade, reports and EPCIS. Each is a function of verified summaries or entries. The feature shop/papers chooses the
// goods and fetches those.
//
// Of the client's other folders, the group may import value, files and local.
package paper
