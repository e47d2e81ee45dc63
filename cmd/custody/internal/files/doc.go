// Package files groups the readers and writers of people's files that several features need: stock lists, spreadsheets,
// sanctions lists and sellers' proposals. A format of one feature is below that feature.
//
// Of the client's other folders, the group may import only value.
package files
