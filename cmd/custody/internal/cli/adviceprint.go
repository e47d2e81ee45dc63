package cli

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
)

var printAdvice = advice{
	papers.NoSite:         "; say which one answers your links with --site",
	dealer.NoLetterhead:   "; set them with 'custody business --name NAME --address ADDRESS'",
	papers.UnusablePhoto:  "; give a JPEG or PNG with 'custody label --photo'",
	papers.LabelCount:     "; name the items, or choose them with --search",
	papers.HistoryReveals: " 'custody bundle ITEM --summary -o FILE' saves it.",

	dealer.NothingToDeclare: "; 'custody list', 'custody purchases' and 'custody sales' show what there is",
	declaration.Ended:       "; leave it out, or declare what was made of it",
	declaration.TooLarge:    "; declare the goods in several parts, with --list or --supplier",

	proof.NoSummary: "The goods are not checked, because too few associations sign summaries just now. Try again later.",
	proof.Confidential: "'custody show ITEM' has the origin and the earlier owners by role, and 'custody bundle ITEM --summary -o FILE' saves that " +
		"as the associations signed it. For the full history, ask your association.",
	proof.OwnersProve: "You have or had these goods without owning them. Ask the owner for the proof, a file that 'custody bundle ITEM -o FILE' writes: ${owners:text}.",
	proof.NoTrust: ": say --policy FILE, or --genesis FILE or " + GenesisVariable + ". The policy file names the associations whose signatures count; " +
		"ask one of them for it ('custody policy' writes it), not the seller. Or scan the QR code on your certificate with a phone",
}

// Advise prints warnings that need no decision, each with its next step.
func (a *App) Advise(warnings []dealer.Warning) {
	for _, w := range warnings {
		a.Warn(errors.New(w.Message + nextStep(w.Code, w.Values)))
	}
}
