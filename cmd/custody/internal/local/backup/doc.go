// Package backup keeps a business's records safe. A Syncer keeps the book of a member at its association's node, and a
// Keeper writes the files of a shop on its own. See DESIGN.md.
package backup
