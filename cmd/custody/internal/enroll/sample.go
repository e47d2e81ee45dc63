package enroll

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
)

// samplePassphrase is both the passphrase of the sample's key and the name of the file that has it.
const samplePassphrase = "sample-passphrase"

// sampleLists are made up.
var sampleLists = []string{`Stock #,Shape,Carat,Color,Clarity,Origin,Total Price,Remarks
SAMPLE-1,Round,1.01,G,VS1,Botswana,5900,made up
SAMPLE-2,Oval,0.70,F,VS2,Canada,2400,made up
SAMPLE-3,Cushion,1.20,H,SI1,,5100,made up
SAMPLE-4,Pear,0.52,E,VVS2,Namibia,1650,made up
`, `SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs,Supplier,Invoice No,Price
SAMPLE-5,Halo ring,14K white gold,4.20,0.75,17,Example Makers,4411,2900
SAMPLE-6,Eternity ring,Pt950,6.10,0.40,10,Example Makers,4411,4100
SAMPLE-7,Rope chain,18K yellow gold,9.00,,,Example Chains,C-88,1400
`}

// UseSample switches the account to a made-up shop, which it creates if necessary. That has a ledger of its own and is
// not among the profiles, so no command acts for it.
func UseSample(ctx context.Context, a *account.Account) error {
	s, err := newStaging(ctx, a)
	if err != nil {
		return err
	}
	defer s.close()
	sample := &account.Profile{Name: "sample", Dir: filepath.Join(s.folder, "sample"), Sample: true}
	if _, err := os.Stat(sample.Dir); err != nil {
		if err := s.fillSample(ctx); err != nil {
			return err
		}
		if err := s.publish(ctx, sample.Dir); err != nil {
			return err
		}
	}
	a.Use(sample)
	a.PassphrasePath = filepath.Join(sample.Dir, samplePassphrase)
	return a.NodeIn(sample.Dir).NoteTime(a.Now())
}

func (s *staging) fillSample(ctx context.Context) error {
	s.PassphrasePath = filepath.Join(s.dir, samplePassphrase)
	key := KeyOptions{Passphrase: []byte(samplePassphrase), WorkFactor: 4}
	if err := account.SaveFile(s.PassphrasePath, key.Passphrase); err != nil {
		return err
	}
	if _, _, err := s.found(ctx, "made-up-sample", Applicant{Name: "Sample Shop (made up)", Country: "US", Key: key}); err != nil {
		return err
	}
	shop, err := openShop(s.Account)
	if err != nil {
		return err
	}
	defer shop.Close()
	for _, list := range sampleLists {
		if err := s.importSample(ctx, shop.Intake, list); err != nil {
			return err
		}
	}
	return nil
}

func (s *staging) importSample(ctx context.Context, service *stockimport.Service, list string) error {
	answers := dialog.Answers{dialog.KeyConfirm: "all", dialog.KeyNature: "natural", dialog.KeyCurrency: "USD"}
	file, err := stocklist.Open("sample.csv", []byte(list), answers)
	if err != nil {
		return err
	}
	stockimport.UseAccount(ctx, file, s.Account)
	i, err := stockimport.ImportRequest{File: file, Answers: answers}.Read(service)
	if err != nil {
		return err
	}
	defer i.Close()
	if _, err := i.Question(); err != nil || i.Refusal() != nil {
		return cmp.Or(err, i.Refusal())
	}
	if err := service.PlanImport(ctx, i, stockimport.ImportOptions{}); err != nil {
		return err
	}
	_, err = service.CommitImport(ctx, i, stockimport.ImportOptions{})
	return err
}
